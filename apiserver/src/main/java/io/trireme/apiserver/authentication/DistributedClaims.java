package io.trireme.apiserver.authentication;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.text.GoText;
import io.trireme.apiserver.HttpHeaders;

import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Fetches a groups claim that a verified token only refers to (OpenID Connect Core §5.6.2). Any
 * thread may call.
 */
final class DistributedClaims implements AutoCloseable {
    private static final int ISSUERS_MAX = 16;

    private final AuthenticationFile.Jwt config;
    private final IssuerKeys ownKeys;
    private final LongSupplier nanoTime;

    /** The keys of other issuers that have signed such claims, by URL. Guarded by this. */
    private final Map<String, IssuerKeys> otherKeys = new HashMap<>();

    DistributedClaims(AuthenticationFile.Jwt config, IssuerKeys ownKeys, LongSupplier nanoTime) {
        this.config = config;
        this.ownKeys = ownKeys;
        this.nanoTime = nanoTime;
    }

    /** Adds the groups claim to the token's claims, if it names an endpoint for it. */
    void expand(SignedToken token, Instant now) throws InvalidTokenException, InterruptedException {
        String claim = config.mapping().groups().claim();
        var claims = token.claims();
        String name = claims.path("_claim_names").path(claim).asString("");
        if (claim.isEmpty() || claims.has(claim) || name.isEmpty()) {
            return;
        }
        var source = claims.path("_claim_sources").path(name);
        if (!source.isObject()) {
            throw new InvalidTokenException(
                    "id token _claim_names contained a source %s missing in _claims_sources"
                            .formatted(name));
        }
        String endpoint = source.path("endpoint").asString("");
        if (endpoint.isEmpty()) {
            return;
        }
        var fetched = fetch(endpoint, source.path("access_token").asString(""));
        fetched.verify(keysOf(fetched.issuer()), config.audiences(), now);
        if (!fetched.claims().has(claim)) {
            throw new InvalidTokenException(
                    "jwt returned by distributed claim endpoint did not contain claim "
                            + GoText.quoted(claim));
        }
        claims.set(claim, fetched.claims().get(claim));
    }

    private SignedToken fetch(String endpoint, String accessToken)
            throws InvalidTokenException, InterruptedException {
        var headers =
                accessToken.isEmpty()
                        ? HttpHeaders.EMPTY
                        : HttpHeaders.of("Authorization", "Bearer " + accessToken);
        try {
            return SignedToken.find(
                            new String(ownKeys.client().get(endpoint, headers), UTF_8).strip())
                    .orElseThrow(() -> new InvalidTokenException("the endpoint returned no JWT"));
        } catch (IOException e) {
            throw new InvalidTokenException("while getting distributed claim: " + e.getMessage());
        }
    }

    private synchronized IssuerKeys keysOf(String url) throws InvalidTokenException {
        if (url.equals(config.issuer().url())) {
            return ownKeys;
        }
        if (otherKeys.size() >= ISSUERS_MAX && !otherKeys.containsKey(url)) {
            throw new InvalidTokenException("more than " + ISSUERS_MAX + " issuers sign claims");
        }
        var issuer = Issuer.of(url, config.issuer().certificateAuthority());
        return otherKeys.computeIfAbsent(url, _ -> new IssuerKeys(issuer, nanoTime));
    }

    synchronized void refreshIfDue() {
        otherKeys.values().forEach(IssuerKeys::refreshIfDue);
    }

    @Override
    public synchronized void close() {
        otherKeys.values().forEach(IssuerKeys::close);
    }
}
