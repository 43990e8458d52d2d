package io.trireme.client.kubeconfig;

import io.trireme.api.io.KubeconfigContext;
import io.trireme.api.io.KubeconfigContext.Identity;
import io.trireme.api.io.SslContexts;
import io.trireme.common.pem.Pem;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509CertSelector;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;

import javax.net.ssl.SSLContext;
import javax.net.ssl.X509TrustManager;

/**
 * The credentials of a kubeconfig's context. Those of a plugin are kept until they expire or are
 * rejected.
 */
public final class KubeconfigCredentials implements Credentials {
    private static final Logger log = LoggerFactory.getLogger(KubeconfigCredentials.class);

    /** Ignoring these is safe: the server is still verified. */
    private static final List<String> IGNORED = List.of("proxy-url", "insecure-skip-tls-verify");

    private static final List<String> UNSUPPORTED =
            List.of("auth-provider", "username", "password", "as-groups", "as-user-extra");
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    private final KubeconfigContext context;
    private final InstantSource clock;
    private final X509TrustManager trust;
    private final SSLContext tls;
    private final Optional<ExecPlugin> plugin;
    private final ReentrantLock running = new ReentrantLock();
    private final AtomicReference<Cached> cached = new AtomicReference<>();

    private record Cached(Snapshot snapshot, Instant expiration) {}

    /**
     * @throws IllegalArgumentException if the context has a mistake, or a field that cannot be
     *     honoured
     */
    public KubeconfigCredentials(KubeconfigContext context, InstantSource clock)
            throws IOException {
        for (String field : UNSUPPORTED) {
            if (isSet(context.cluster().path(field)) || isSet(context.user().path(field))) {
                throw new IllegalArgumentException(field + " is not supported");
            }
        }
        for (String field : IGNORED) {
            if (isSet(context.cluster().path(field))) {
                log.atWarn()
                        .addKeyValue("field", field)
                        .log(
                                "ignoring a field of the kubeconfig; the connection is direct and verified");
            }
        }
        this.context = context;
        this.clock = clock;
        this.trust = trust(context);
        Optional<Identity> identity = context.findIdentity();
        this.tls = identity.map(this::presenting).orElseGet(() -> SslContexts.of(trust));
        // As in client-go, a token or a certificate takes precedence over a plugin.
        if (identity.isPresent() || context.findToken().isPresent()) {
            this.plugin = Optional.empty();
        } else if (context.user().hasNonNull("exec")) {
            this.plugin = Optional.of(new ExecPlugin(context));
        } else {
            throw new IllegalArgumentException(
                    "the user needs a client certificate, a token or an exec plugin");
        }
    }

    private static boolean isSet(JsonNode field) {
        return field.isBoolean()
                ? field.asBoolean()
                : !field.isEmpty() || !field.asString("").isEmpty();
    }

    @Override
    public Snapshot current() throws IOException, InterruptedException {
        if (plugin.isEmpty()) {
            return new Snapshot(tls, headers(context.findToken()));
        }
        running.lockInterruptibly();
        try {
            Cached last = cached.get();
            if (last == null || !clock.instant().isBefore(last.expiration())) {
                ExecPlugin.Result result = plugin.get().run();
                last =
                        new Cached(
                                new Snapshot(
                                        result.identity().map(this::presenting).orElse(tls),
                                        headers(result.token())),
                                result.expiration());
                cached.set(last);
            }
            return last.snapshot();
        } finally {
            running.unlock();
        }
    }

    @Override
    public boolean invalidate(Snapshot rejected) {
        cached.updateAndGet(last -> last != null && last.snapshot().equals(rejected) ? null : last);
        return plugin.isPresent();
    }

    private Map<String, String> headers(Optional<String> token) throws IOException {
        var headers = new TreeMap<String, String>();
        headers.put("authorization", token.map("Bearer "::concat).orElse(""));
        headers.put("impersonate-user", context.user().path("as").asString(""));
        headers.put("impersonate-uid", context.user().path("as-uid").asString(""));
        headers.values().removeIf(String::isEmpty);
        // The HTTP client's own error would quote the token.
        if (!headers.values().stream().allMatch(value -> value.matches("[ -~]+"))) {
            throw new IOException(
                    "the kubeconfig's token or user has characters that a header cannot carry");
        }
        return headers;
    }

    private SSLContext presenting(Identity identity) {
        return SslContexts.of(trust, SslContexts.presenting(identity.chain(), identity.key()));
    }

    private static X509TrustManager trust(KubeconfigContext context) throws IOException {
        X509TrustManager cas =
                context.findCa()
                        .map(Pem::certificates)
                        .map(SslContexts::trusting)
                        .orElseGet(SslContexts::trustingJvmCas);
        String name = context.cluster().path("tls-server-name").asString("");
        if (name.isEmpty()) {
            return cas;
        }
        var named = new X509CertSelector();
        named.addSubjectAlternativeName(
                name.matches("[0-9.]+|.*:.*") ? IP_ADDRESS : DNS_NAME, name);
        List<?> wildcard = List.of(DNS_NAME, name.replaceFirst("^[^.]+", "*"));
        return SslContexts.checking((chain, type) -> {
            cas.checkServerTrusted(chain, type);
            var names = chain[0].getSubjectAlternativeNames();
            if (names == null || !(named.match(chain[0]) || names.contains(wildcard))) {
                throw new CertificateException(
                        "the server's certificate is not valid for the tls-server-name " + name);
            }
        });
    }
}
