package io.trireme.apiserver.authentication;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.RSAKey;

import io.trireme.api.codec.Json;
import io.trireme.api.status.ApiStatusException;
import io.trireme.api.text.GoText;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.text.ParseException;
import java.time.Instant;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A JWT in compact form.
 *
 * @param claims not to be trusted before {@link #verify} has returned
 */
record SignedToken(String text, ObjectNode claims) {
    private static final List<String> ALGORITHMS =
            List.of(
                    "RS256", "RS384", "RS512", "ES256", "ES384", "ES512", "PS256", "PS384",
                    "PS512");

    /** The allowance for an issuer's clock that is ahead. */
    private static final int NOT_BEFORE_LEEWAY_SECONDS = 60;

    /** Empty if the text is not a JWT. */
    static Optional<SignedToken> find(String text) {
        String[] parts = text.split("\\.", 4);
        try {
            return parts.length == 3
                            && Json.parse(Base64.getUrlDecoder().decode(parts[1]))
                                    instanceof ObjectNode claims
                    ? Optional.of(new SignedToken(text, claims))
                    : Optional.empty();
        } catch (IllegalArgumentException | ApiStatusException _) {
            return Optional.empty();
        }
    }

    String issuer() {
        String issuer = claims.path("iss").isString() ? claims.get("iss").stringValue() : "";
        // Google leaves out the scheme, against the specification.
        return issuer.equals("accounts.google.com") ? "https://" + issuer : issuer;
    }

    Instant expiry() {
        return Instant.ofEpochMilli((long) (claims.path("exp").asDouble(0) * 1000));
    }

    /** Checks audience, lifetime and signature. Keys are fetched if no known key verifies it. */
    void verify(IssuerKeys keys, List<String> audiences, Instant now)
            throws InvalidTokenException, InterruptedException {
        var signed = parse();
        requireAudience(audiences);
        requireLifetime(now);
        if (isSigned(signed, keys.known())) {
            return;
        }
        var latest = keys.refreshed();
        if (latest.isEmpty()) {
            throw new InvalidTokenException("oidc: authenticator not initialized");
        }
        if (!isSigned(signed, latest)) {
            throw new InvalidTokenException(
                    "failed to verify signature: failed to verify id token signature");
        }
    }

    private JWSObject parse() throws InvalidTokenException {
        try {
            var signed = JWSObject.parse(text);
            String algorithm = signed.getHeader().getAlgorithm().getName();
            if (!ALGORITHMS.contains(algorithm)) {
                throw new InvalidTokenException(
                        "oidc: id token signed with unsupported algorithm, expected %s got %s"
                                .formatted(quoted(ALGORITHMS), GoText.quoted(algorithm)));
            }
            return signed;
        } catch (ParseException | RuntimeException _) {
            // Nimbus throws unchecked exceptions for some malformed headers.
            throw new InvalidTokenException("oidc: malformed jwt");
        }
    }

    private void requireAudience(List<String> audiences) throws InvalidTokenException {
        var aud = claims.path("aud");
        var named =
                (aud.isArray() ? aud.valueStream().toList() : List.of(aud))
                        .stream().filter(JsonNode::isString).map(JsonNode::stringValue).toList();
        if (Collections.disjoint(named, audiences)) {
            String expected =
                    audiences.size() == 1
                            ? GoText.quoted(audiences.getFirst())
                            : "in " + quoted(audiences);
            throw new InvalidTokenException(
                    "oidc: expected audience " + expected + " got " + quoted(named));
        }
    }

    private void requireLifetime(Instant now) throws InvalidTokenException {
        if (expiry().isBefore(now)) {
            throw new InvalidTokenException(
                    "oidc: token is expired (Token Expiry: " + expiry() + ")");
        }
        double notBefore = claims.hasNonNull("nbf") ? claims.get("nbf").asDouble(1e18) : 0;
        if (notBefore > (double) (now.getEpochSecond() + NOT_BEFORE_LEEWAY_SECONDS)) {
            throw new InvalidTokenException(
                    "oidc: current time " + now + " before the nbf (not before) time");
        }
    }

    private static boolean isSigned(JWSObject token, Optional<List<JWK>> keys) {
        String id = token.getHeader().getKeyID();
        return keys.orElse(List.of()).stream()
                .filter(key -> id == null || id.isEmpty() || id.equals(key.getKeyID()))
                .filter(key -> !KeyUse.ENCRYPTION.equals(key.getKeyUse()))
                .anyMatch(key -> verifies(key, token));
    }

    private static boolean verifies(JWK key, JWSObject token) {
        boolean rsa = JWSAlgorithm.Family.RSA.contains(token.getHeader().getAlgorithm());
        try {
            return switch (key) {
                case RSAKey rsaKey -> rsa && token.verify(new RSASSAVerifier(rsaKey));
                case ECKey ecKey -> !rsa && token.verify(new ECDSAVerifier(ecKey));
                default -> false;
            };
        } catch (JOSEException _) {
            // The key's curve or size does not fit the token's algorithm.
            return false;
        }
    }

    private static String quoted(List<String> texts) {
        return texts.stream().map(GoText::quoted).collect(Collectors.joining(" ", "[", "]"));
    }

    /** Never the token. */
    @Override
    public String toString() {
        return "JWT of " + issuer();
    }
}
