package io.trireme.apiserver.chain;

import io.trireme.api.text.GoText;
import io.trireme.apiserver.User;
import io.trireme.apiserver.authentication.ExternalAuthentication;
import io.trireme.apiserver.tokens.BootstrapTokens;
import io.trireme.apiserver.tokens.ServiceAccountTokens;
import io.trireme.apiserver.tokens.TokenVerdict;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Everything that a bearer token may be: one of the token file, a bootstrap token, a service
 * account's, a JWT of a configured issuer, or one that the token webhook accepts.
 */
public final class BearerTokens {
    private static final Logger LOG = LoggerFactory.getLogger(BearerTokens.class);
    private static final long LOG_INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();
    private static final int LOGGED_CHARS_MAX = 1024;

    private final AtomicLong nextLogNanos = new AtomicLong(System.nanoTime());
    private volatile TokenFile file;
    private final Optional<ServiceAccountTokens> accounts;
    private final BootstrapTokens bootstrap;
    private final ExternalAuthentication external;

    /**
     * @param accounts empty if this cluster signs no tokens
     */
    public BearerTokens(
            TokenFile file,
            Optional<ServiceAccountTokens> accounts,
            BootstrapTokens bootstrap,
            ExternalAuthentication external) {
        this.file = file;
        this.accounts = accounts;
        this.bootstrap = bootstrap;
        this.external = external;
    }

    /** Whom a token is for that asks for nobody else; empty if this cluster signs none. */
    private List<String> ownAudiences() {
        return accounts.map(tokens -> tokens.issuer().audiences()).orElse(List.of());
    }

    /** The user of a token that is for the API servers. */
    Optional<User> find(String token) throws InterruptedException {
        var verdict = verdict(token, ownAudiences());
        if (verdict instanceof TokenVerdict.Refused(String reason)) {
            logRejection(reason);
        }
        return verdict instanceof TokenVerdict.Accepted accepted
                ? Optional.of(accepted.user())
                : Optional.empty();
    }

    /** The caller sees only 401, so the operator needs the reason. Callers cannot flood the log. */
    private void logRejection(String reason) {
        long due = nextLogNanos.get();
        long now = System.nanoTime();
        if (now - due >= 0 && nextLogNanos.compareAndSet(due, now + LOG_INTERVAL_NANOS)) {
            LOG.atInfo()
                    .addKeyValue(
                            "reason",
                            GoText.quoted(
                                    reason.substring(
                                            0, Math.min(reason.length(), LOGGED_CHARS_MAX))))
                    .log("bearer token rejected");
        }
    }

    /**
     * What a token proves to somebody else, who is one of some audiences.
     *
     * @param asked empty means the API servers
     */
    public TokenVerdict review(String token, List<String> asked) throws InterruptedException {
        return verdict(token, asked.isEmpty() ? ownAudiences() : asked);
    }

    /** Whether a request for a path may come without credentials. */
    boolean allowsAnonymous(String path) {
        return external.allowsAnonymous(path);
    }

    /** The first source that accepts the token decides; otherwise all reasons are reported. */
    private TokenVerdict verdict(String token, List<String> asked) throws InterruptedException {
        var common = ownAudiences().stream().filter(asked::contains).toList();
        // Tokens without audiences of their own are for the API servers only.
        boolean forApiServers = !common.isEmpty() || asked.isEmpty();
        var known =
                forApiServers
                        ? file.find(token).or(() -> bootstrap.find(token))
                        : Optional.<User>empty();
        if (known.isPresent()) {
            return accepted(known.get(), common);
        }
        var reasons = new ArrayList<String>();
        if (accounts.isPresent()
                && noteReason(accounts.get().authenticate(token, asked), reasons)
                        instanceof TokenVerdict.Accepted(var user, var audiences)) {
            return accepted(user, audiences);
        }
        if (forApiServers
                && noteReason(external.byIssuer(token), reasons)
                        instanceof TokenVerdict.Accepted(var user, _)) {
            return accepted(user, common);
        }
        if (noteReason(external.byWebhook(token, asked, ownAudiences()), reasons)
                instanceof TokenVerdict.Accepted(var user, var audiences)) {
            return accepted(user, audiences);
        }
        return reasons.isEmpty()
                ? new TokenVerdict.Unknown()
                : new TokenVerdict.Refused(String.join(", ", reasons));
    }

    private static TokenVerdict noteReason(TokenVerdict verdict, List<String> reasons) {
        if (verdict instanceof TokenVerdict.Refused(String reason)) {
            reasons.add(reason);
        }
        return verdict;
    }

    private static TokenVerdict accepted(User user, List<String> audiences) {
        return new TokenVerdict.Accepted(Authentication.authenticated(user), audiences);
    }

    public void replaceFile(TokenFile other) {
        file = other;
    }
}
