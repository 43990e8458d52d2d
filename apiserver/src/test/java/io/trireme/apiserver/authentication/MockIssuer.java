package io.trireme.apiserver.authentication;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.factories.DefaultJWSSignerFactory;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;

import io.trireme.api.codec.Json;
import io.trireme.api.codec.YamlTrees;
import io.trireme.apiserver.upstream.MockEndpoint;
import io.trireme.apiserver.upstream.MockEndpoint.Response;

import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.time.Instant;
import java.util.Base64;

/** An OpenID Connect issuer on loopback with one signing key. */
public final class MockIssuer implements AutoCloseable {
    final MockEndpoint endpoint = new MockEndpoint();
    volatile JWK key = newKey("first");
    volatile String distributedClaims = "";

    public MockIssuer() throws IOException, JOSEException {
        endpoint.respondWith(this::respond);
    }

    static JWK newKey(String id) throws JOSEException {
        return new ECKeyGenerator(Curve.P_256).keyID(id).generate();
    }

    Response respond(MockEndpoint.Call call) {
        return switch (call.path()) {
            case "/.well-known/openid-configuration", "/discovery" ->
                    new Response(
                            200,
                            "{\"issuer\":\"%s\",\"jwks_uri\":\"%s/moved\"}"
                                    .formatted(endpoint.url(), endpoint.url()));
            case "/moved" -> new Response(302, "/keys");
            case "/keys" -> new Response(200, new JWKSet(key).toString());
            case "/claims" -> new Response(200, distributedClaims);
            default -> new Response(404, "not found");
        };
    }

    /** An item of the list {@code jwt}, followed by more of its fields in YAML's flow style. */
    public String authenticator(String fields) {
        String ca = new String(Base64.getDecoder().decode(endpoint.pki.caBundle()), UTF_8);
        return "{issuer: {url: \"%s\", audiences: [kube], certificateAuthority: \"%s\"}, %s}"
                .formatted(endpoint.url(), ca.replace("\n", "\\n"), fields);
    }

    public static String configuration(String fields) {
        return "apiVersion: apiserver.config.k8s.io/v1\nkind: AuthenticationConfiguration\n"
                + fields;
    }

    /** A token for {@code joe} that is valid for an hour, with more or other claims as YAML. */
    public String token(String claims) throws JOSEException {
        return token(claims, key, JWSAlgorithm.ES256);
    }

    String token(String claims, JWK signingKey, JWSAlgorithm algorithm) throws JOSEException {
        var all = (ObjectNode) Json.parse("{\"aud\":\"kube\",\"sub\":\"joe\"}".getBytes(UTF_8));
        all.put("iss", endpoint.url()).put("exp", Instant.now().getEpochSecond() + 3600);
        all.setAll((ObjectNode) YamlTrees.parse(("{" + claims + "}").getBytes(UTF_8)).value());
        var token =
                new JWSObject(
                        new JWSHeader.Builder(algorithm).keyID(signingKey.getKeyID()).build(),
                        new Payload(Json.write(all)));
        token.sign(new DefaultJWSSignerFactory().createJWSSigner(signingKey, algorithm));
        return token.serialize();
    }

    @Override
    public void close() {
        endpoint.close();
    }
}
