package io.trireme.apiserver.authentication;

import io.trireme.apiserver.http.ServerStartException;
import io.trireme.apiserver.metrics.LabelledMetrics;
import io.trireme.apiserver.reload.ReloadedFile;
import io.trireme.apiserver.tokens.TokenVerdict;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/** The configured JWT authenticators, token webhook and anonymous access. Any thread may call. */
public final class ExternalAuthentication implements AutoCloseable {
    private final ReloadedFile file;
    private final List<String> ownIssuers;
    private final Optional<TokenWebhook> webhook;
    private final AuthenticationFile.Anonymous anonymous;
    private final Thread thread =
            Thread.ofVirtual().name("authentication-config").unstarted(this::run);
    private final LongSupplier nanoTime;

    private volatile JwtAuthenticators jwt;

    /** When to reload an unchanged file again, because a new issuer did not respond. */
    private OptionalLong retryNanos = OptionalLong.empty();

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
        this.file = new ReloadedFile("authentication", config.file(), metrics);
        this.nanoTime = nanoTime;
        this.ownIssuers = List.copyOf(ownIssuers);
        this.webhook = config.webhook().map(one -> webhook(one, nanoTime));
        var initial = config.file().map(this::readInitial).orElse(AuthenticationFile.EMPTY);
        this.anonymous = initial.anonymous();
        this.jwt = new JwtAuthenticators(clock, nanoTime).replaceWith(initial.jwt());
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
            return AuthenticationFile.parse(file.read(), ownIssuers);
        } catch (IOException | IllegalArgumentException e) {
            throw ServerStartException.unusable("authentication configuration", path, e);
        }
    }

    /** Begins to fetch the issuers' keys and to watch the file. Does not wait. */
    public void start() {
        if (file.isConfigured()) {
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
        return file.isConfigured()
                && AuthenticationFile.parse(Files.readAllBytes(other), ownIssuers)
                        .anonymous()
                        .equals(anonymous);
    }

    /** Watches another file from the next poll on, which is within a second. */
    public void switchTo(Path other) {
        file.switchTo(other);
    }

    private void run() {
        ReloadedFile.repeat(this::poll);
        jwt = jwt.replaceWith(List.of());
    }

    /** Applies a changed file, and refreshes the keys that are due. One thread calls it. */
    void poll() throws InterruptedException {
        if (retryNanos.isPresent() && nanoTime.getAsLong() - retryNanos.getAsLong() >= 0) {
            file.retry(this::reload);
        } else {
            file.poll(this::reload);
        }
        jwt.refreshKeysIfDue();
    }

    private void reload(byte[] content) throws InterruptedException {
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
