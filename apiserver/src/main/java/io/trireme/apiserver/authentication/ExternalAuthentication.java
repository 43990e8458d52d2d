package io.trireme.apiserver.authentication;

import io.trireme.apiserver.http.ServerStartException;
import io.trireme.apiserver.metrics.LabelledMetrics;
import io.trireme.apiserver.tokens.TokenVerdict;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/** The configured JWT authenticators, token webhook and anonymous access. Any thread may call. */
public final class ExternalAuthentication implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ExternalAuthentication.class);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private volatile Optional<Path> file;
    private final List<String> ownIssuers;
    private final Optional<TokenWebhook> webhook;
    private final AuthenticationFile.Anonymous anonymous;
    private final LabelledMetrics.Counter reloads;
    private final Thread thread =
            Thread.ofVirtual().name("authentication-config").unstarted(this::run);
    private final LongSupplier nanoTime;

    private volatile JwtAuthenticators jwt;

    /** When to reload an unchanged file again, because a new issuer did not respond. */
    private OptionalLong retryNanos = OptionalLong.empty();

    /** The file's content at the last poll, valid or not; empty if it was unreadable. */
    private byte[] content = new byte[0];

    /**
     * Reads the configured files. Nothing is sent before {@link #start} or the first token.
     *
     * @param ownIssuers the issuers of service account tokens
     * @throws ServerStartException a file cannot be used
     */
    public ExternalAuthentication(
            AuthenticationConfig config,
            List<String> ownIssuers,
            LabelledMetrics metrics,
            InstantSource clock,
            LongSupplier nanoTime) {
        this.file = config.file();
        this.nanoTime = nanoTime;
        this.ownIssuers = List.copyOf(ownIssuers);
        this.webhook = config.webhook().map(one -> webhook(one, nanoTime));
        var initial = file.map(this::readInitial).orElse(AuthenticationFile.EMPTY);
        this.anonymous = initial.anonymous();
        this.jwt = new JwtAuthenticators(clock, nanoTime).replaceWith(initial.jwt());
        this.reloads =
                (file.isPresent() ? metrics : new LabelledMetrics())
                        .counter(
                                "apiserver_authentication_config_controller_automatic_reloads_total",
                                "Reloads of the authentication configuration, by result.",
                                "status");
    }

    /** Accepts no token, and anonymous requests to every path. */
    public static ExternalAuthentication none() {
        return new ExternalAuthentication(
                AuthenticationConfig.NONE,
                List.of(),
                new LabelledMetrics(),
                InstantSource.system(),
                System::nanoTime);
    }

    private static TokenWebhook webhook(
            AuthenticationConfig.Webhook config, LongSupplier nanoTime) {
        try {
            return new TokenWebhook(config, nanoTime);
        } catch (IOException e) {
            throw ServerStartException.unusable(
                    "token webhook configuration", config.kubeconfig(), e);
        }
    }

    private AuthenticationFile readInitial(Path path) {
        try {
            content = Files.readAllBytes(path);
            return AuthenticationFile.parse(content, ownIssuers);
        } catch (IOException | IllegalArgumentException e) {
            throw ServerStartException.unusable("authentication configuration", path, e);
        }
    }

    /** Begins to fetch the issuers' keys and to watch the file. Does not wait. */
    public void start() {
        if (file.isPresent()) {
            reloads.initialize("success");
            reloads.initialize("failure");
            thread.start();
        }
    }

    public boolean allowsAnonymous(String path) {
        return anonymous.allows(path);
    }

    /** Checks a JWT of a configured issuer. Such a token is valid for the API server only. */
    public TokenVerdict byIssuer(String token) throws InterruptedException {
        return jwt.authenticate(token);
    }

    /**
     * Asks the webhook, if there is one.
     *
     * @param asked the audiences of which the token needs one
     * @param own the API server's audiences
     */
    public TokenVerdict byWebhook(String token, List<String> asked, List<String> own)
            throws InterruptedException {
        return webhook.isPresent()
                ? webhook.get().authenticate(token, asked, own)
                : new TokenVerdict.Unknown();
    }

    /** Whether {@link #switchTo} can take this valid file. Anonymous access never changes. */
    public boolean canSwitchTo(Path other) throws IOException {
        return file.isPresent()
                && AuthenticationFile.parse(Files.readAllBytes(other), ownIssuers)
                        .anonymous()
                        .equals(anonymous);
    }

    /** Watches another file from the next poll on, which is within a second. */
    public void switchTo(Path other) {
        file = Optional.of(other);
    }

    private void run() {
        try {
            while (true) {
                poll();
                Thread.sleep(POLL_INTERVAL);
            }
        } catch (InterruptedException _) {
            jwt = jwt.replaceWith(List.of());
        }
    }

    /** Applies a changed file, and refreshes the keys that are due. One thread calls it. */
    void poll() throws InterruptedException {
        byte[] before = content;
        try {
            content = new byte[0];
            content = Files.readAllBytes(file.orElseThrow());
            boolean retry =
                    retryNanos.isPresent() && nanoTime.getAsLong() - retryNanos.getAsLong() >= 0;
            if (retry || !Arrays.equals(before, content)) {
                reload();
            }
        } catch (IOException | RuntimeException e) {
            if (!Arrays.equals(before, content) && !Thread.currentThread().isInterrupted()) {
                reloads.increment("failure");
                LOG.atError()
                        .addKeyValue("file", file.orElseThrow())
                        .addKeyValue(
                                "reason",
                                e instanceof IllegalArgumentException ? e.getMessage() : e)
                        .log(
                                "cannot reload the authentication configuration; keeping the last one");
            }
        }
        jwt.refreshKeysIfDue();
    }

    private void reload() throws InterruptedException {
        retryNanos = OptionalLong.empty();
        var changed = AuthenticationFile.parse(content, ownIssuers);
        if (!changed.anonymous().equals(anonymous)) {
            throw new IllegalArgumentException(
                    "anonymous: Forbidden: changed from initial configuration file");
        }
        for (var issuer : jwt.newIssuers(changed.jwt())) {
            requireResponse(issuer);
        }
        jwt = jwt.replaceWith(changed.jwt());
        reloads.increment("success");
        LOG.atInfo()
                .addKeyValue("issuers", changed.jwt().size())
                .log("reloaded the authentication configuration");
    }

    /** A typo in an issuer's address or CA must not lock out the users of the working issuer. */
    private void requireResponse(Issuer issuer) throws InterruptedException {
        try {
            var _ = new IssuerClient(issuer).fetchKeys();
        } catch (IOException e) {
            retryNanos =
                    OptionalLong.of(nanoTime.getAsLong() + IssuerKeys.RETRY_INTERVAL.toNanos());
            throw new IllegalArgumentException(
                    "cannot fetch the keys of " + issuer.url() + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
