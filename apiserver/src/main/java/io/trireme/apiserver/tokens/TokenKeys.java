package io.trireme.apiserver.tokens;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.crypto.opts.AllowWeakRSAKey;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.util.Base64URL;

import io.trireme.api.codec.Json;
import io.trireme.api.text.Sha256;
import io.trireme.common.pem.Pem;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.text.ParseException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The key that signs the cluster's tokens, the same on all servers, and the public keys whose
 * tokens are valid: its own first, then those of earlier ones, so that a key can be replaced while
 * its tokens are still used.
 */
public final class TokenKeys {
    /** Nimbus skips other characters, which would give one token many spellings. */
    private static final Pattern COMPACT = Pattern.compile("[\\w.-]+");

    private final JWSSigner signer;
    private final SequencedMap<String, VerifyingKey> keysById = new LinkedHashMap<>();
    private volatile TokenKeys current = this;

    private record VerifyingKey(JWK jwk, JWSAlgorithm algorithm, JWSVerifier verifier) {
        static VerifyingKey of(PublicKey key) throws JOSEException {
            // The id is the SHA-256 of the key's DER, as in Kubernetes.
            String id = Base64URL.encode(Sha256.of(key.getEncoded())).toString();
            return switch (key) {
                case RSAPublicKey rsa ->
                        new VerifyingKey(
                                new RSAKey.Builder(rsa)
                                        .keyID(id)
                                        .keyUse(KeyUse.SIGNATURE)
                                        .algorithm(JWSAlgorithm.RS256)
                                        .build(),
                                JWSAlgorithm.RS256,
                                new RSASSAVerifier(rsa));
                case ECPublicKey ec
                        when Curve.P_256.equals(Curve.forECParameterSpec(ec.getParams())) ->
                        new VerifyingKey(
                                new ECKey.Builder(Curve.P_256, ec)
                                        .keyID(id)
                                        .keyUse(KeyUse.SIGNATURE)
                                        .algorithm(JWSAlgorithm.ES256)
                                        .build(),
                                JWSAlgorithm.ES256,
                                new ECDSAVerifier(ec));
                default -> throw unsupported(key.getAlgorithm());
            };
        }

        /** The key decides the algorithm, never the token (RFC 8725 §3.1). */
        boolean verifies(JWSObject token) throws JOSEException {
            String id = token.getHeader().getKeyID();
            return (id == null || id.isEmpty() || id.equals(jwk.getKeyID()))
                    && algorithm.equals(token.getHeader().getAlgorithm())
                    && token.verify(verifier);
        }
    }

    /** The signing key may be anywhere in the list, because two files cannot change at once. */
    private TokenKeys(PrivateKey signing, List<PublicKey> keys) {
        try {
            for (PublicKey key : keys) {
                var verifying = VerifyingKey.of(key);
                keysById.put(verifying.jwk().getKeyID(), verifying);
            }
            // An imported cluster may have an RSA key of fewer than 2048 bits.
            signer =
                    switch (signing.getAlgorithm()) {
                        case "RSA" ->
                                new RSASSASigner(signing, Set.of(AllowWeakRSAKey.getInstance()));
                        case "EC" -> new ECDSASigner((ECPrivateKey) signing);
                        default -> throw unsupported(signing.getAlgorithm());
                    };
            var algorithm =
                    signer instanceof RSASSASigner ? JWSAlgorithm.RS256 : JWSAlgorithm.ES256;
            var sample = new JWSObject(new JWSHeader(algorithm), new Payload("sample"));
            sample.sign(signer);
            String own =
                    findSigner(sample)
                            .orElseThrow(() ->
                                    new IllegalArgumentException(
                                            "a private key that does not match any public key"));
            keysById.putFirst(own, keysById.get(own));
        } catch (JOSEException e) {
            throw new IllegalArgumentException(
                    "a key that cannot sign tokens: " + e.getMessage(), e);
        }
    }

    private static IllegalArgumentException unsupported(String algorithm) {
        return new IllegalArgumentException(
                "a key of " + algorithm + ", but tokens need RSA or P-256");
    }

    public static TokenKeys of(KeyPair pair) {
        return new TokenKeys(pair.getPrivate(), List.of(pair.getPublic()));
    }

    /**
     * Reads a private key, and public keys of which one belongs to it, from PEM.
     *
     * @throws IllegalArgumentException if they are not such keys; the words go on after "the file
     *     holds"
     */
    public static TokenKeys read(Path privateKey, Path publicKeys) throws IOException {
        return new TokenKeys(
                Pem.privateKey(Files.readAllBytes(privateKey)),
                Pem.publicKeys(Files.readAllBytes(publicKeys)));
    }

    /** Signs and verifies with other keys from now on. */
    public void replace(TokenKeys next) {
        current = next;
    }

    /** The keys in use, which {@link #replace} does not change. */
    TokenKeys current() {
        return current;
    }

    /** The header {@code kid} of new tokens. */
    public String signingKeyId() {
        return current.ownId();
    }

    String ownId() {
        return keysById.firstEntry().getKey();
    }

    boolean has(String id) {
        return keysById.containsKey(id);
    }

    List<String> algorithms() {
        return keysById.values().stream().map(key -> key.algorithm().getName()).distinct().toList();
    }

    /** The public keys as JSON Web Keys (RFC 7517), with their fields in Kubernetes' order. */
    List<ObjectNode> webKeys() {
        return keysById.values().stream().map(key -> webKey(key.jwk())).toList();
    }

    private static ObjectNode webKey(JWK key) {
        var fields = key.toJSONObject();
        var tree = JsonNodeFactory.instance.objectNode();
        for (String name : List.of("use", "kty", "kid", "crv", "alg", "n", "e", "x", "y")) {
            if (fields.get(name) instanceof String value) {
                tree.put(name, value);
            }
        }
        return tree;
    }

    String sign(ObjectNode claims) {
        var header =
                new JWSHeader.Builder(keysById.get(ownId()).algorithm()).keyID(ownId()).build();
        var token = new JWSObject(header, new Payload(Json.write(claims)));
        try {
            token.sign(signer);
        } catch (JOSEException e) {
            throw new IllegalStateException("the key has signed before", e);
        }
        return token.serialize();
    }

    /** The id of the key that signed a token. A header that names a key is held to it. */
    Optional<String> findSigner(String token) {
        try {
            return COMPACT.matcher(token).matches()
                    ? findSigner(JWSObject.parse(token))
                    : Optional.empty();
        } catch (ParseException | JOSEException | RuntimeException _) {
            // Nimbus throws unchecked exceptions for some malformed headers.
            return Optional.empty();
        }
    }

    private Optional<String> findSigner(JWSObject token) throws JOSEException {
        for (var key : keysById.entrySet()) {
            if (key.getValue().verifies(token)) {
                return Optional.of(key.getKey());
            }
        }
        return Optional.empty();
    }
}
