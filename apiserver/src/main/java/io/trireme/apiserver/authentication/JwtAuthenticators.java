package io.trireme.apiserver.authentication;

import io.trireme.api.cache.ExpiringCache;
import io.trireme.apiserver.tokens.TokenVerdict;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/** The JWT authenticators of one version of the configuration file. Any thread may call. */
final class JwtAuthenticators {
    /** Kubernetes' time for which an accepted token is not verified again. */
    private static final Duration CACHE_TTL = Duration.ofSeconds(10);

    private final Map<String, Authenticator> byIssuer = new TreeMap<>();
    private final InstantSource clock;
    private final LongSupplier nanoTime;
    private final ExpiringCache<String, TokenVerdict> accepted;

    private record Authenticator(
            AuthenticationFile.Jwt config, IssuerKeys keys, DistributedClaims distributed) {}

    /** Starts without authenticators. */
    JwtAuthenticators(InstantSource clock, LongSupplier nanoTime) {
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.accepted = TokenCache.create(nanoTime);
    }

    /** The issuers of another configuration that this one lacks, or reaches in another way. */
    List<Issuer> newIssuers(List<AuthenticationFile.Jwt> configs) {
        var known = byIssuer.values().stream().map(one -> one.config.issuer()).toList();
        return configs.stream()
                .map(AuthenticationFile.Jwt::issuer)
                .filter(issuer -> !known.contains(issuer))
                .toList();
    }

    /** The successor of this set. It keeps the keys of issuers that are reached as before. */
    JwtAuthenticators replaceWith(List<AuthenticationFile.Jwt> configs) {
        var next = new JwtAuthenticators(clock, nanoTime);
        var unused = new TreeMap<>(byIssuer);
        for (var config : configs) {
            String url = config.issuer().url();
            boolean same =
                    unused.containsKey(url)
                            && unused.get(url).config.issuer().equals(config.issuer());
            var keys = same ? unused.remove(url).keys : new IssuerKeys(config.issuer(), nanoTime);
            next.byIssuer.put(
                    url,
                    new Authenticator(config, keys, new DistributedClaims(config, keys, nanoTime)));
        }
        unused.values().forEach(one -> one.keys.close());
        byIssuer.values().forEach(one -> one.distributed.close());
        return next;
    }

    void refreshKeysIfDue() {
        for (var authenticator : byIssuer.values()) {
            authenticator.keys.refreshIfDue();
            authenticator.distributed.refreshIfDue();
        }
    }

    /** Checks a token. An accepted one has no audiences: those in it are the issuer's. */
    TokenVerdict authenticate(String text) throws InterruptedException {
        if (byIssuer.isEmpty()) {
            return new TokenVerdict.Unknown();
        }
        String key = TokenCache.key(text, List.of());
        var cached = accepted.find(key);
        if (cached.isPresent()) {
            return cached.get();
        }
        var token = SignedToken.find(text).filter(one -> byIssuer.containsKey(one.issuer()));
        if (token.isEmpty()) {
            return new TokenVerdict.Unknown();
        }
        try {
            var verdict = accept(token.get(), byIssuer.get(token.get().issuer()));
            var left = Duration.between(clock.instant(), token.get().expiry());
            accepted.put(key, verdict, left.compareTo(CACHE_TTL) < 0 ? left : CACHE_TTL);
            return verdict;
        } catch (InvalidTokenException e) {
            return new TokenVerdict.Refused(e.getMessage());
        }
    }

    private TokenVerdict accept(SignedToken token, Authenticator authenticator)
            throws InvalidTokenException, InterruptedException {
        var now = clock.instant();
        try {
            token.verify(authenticator.keys, authenticator.config.audiences(), now);
        } catch (InvalidTokenException e) {
            throw e.during("oidc: verify token");
        }
        try {
            authenticator.distributed.expand(token, now);
        } catch (InvalidTokenException e) {
            throw e.during("oidc: could not expand distributed claims");
        }
        return new TokenVerdict.Accepted(
                authenticator.config.mapping().map(token.claims()), List.of());
    }
}
