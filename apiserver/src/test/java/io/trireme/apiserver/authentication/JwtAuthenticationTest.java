package io.trireme.apiserver.authentication;

import static io.trireme.apiserver.TestWaits.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.gen.OctetSequenceKeyGenerator;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;

import io.trireme.apiserver.User;
import io.trireme.apiserver.metrics.LabelledMetrics;
import io.trireme.apiserver.tokens.TokenVerdict;
import io.trireme.apiserver.upstream.MockEndpoint.Response;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.atomic.AtomicLong;

class JwtAuthenticationTest {
    private static final String BY_CLAIM =
            "claimMappings: {username: {claim: sub, prefix: 'oidc:'}, groups: {claim: groups, prefix: 'g:'}}";
    private static final String BY_EXPRESSION =
            """
            claimValidationRules: [{claim: hd, requiredValue: example.org},
                {expression: 'claims.?email_verified.orValue(true)', message: unverified},
                {expression: 'claims.level + 0.5 > 1'}],
              claimMappings: {username: {expression: claims.email}, uid: {claim: sub},
                groups: {expression: 'claims.roles.split(",")'},
                extra: [{key: example.org/team, valueExpression: claims.org__dot__unit.teams},
                  {key: example.org/none, valueExpression: 'null'}]},
              userValidationRules: [{expression: "user.groups.all(g, !g.startsWith('system:'))", message: reserved}]
            """;
    private static final String CLAIMS =
            "hd: example.org, level: 1, email: jürgen@example.org, roles: 'a,,b', org.unit: {teams: [x]}, jti: t1";

    @TempDir Path directory;
    @AutoClose private final MockIssuer issuer = new MockIssuer();
    private final AtomicLong nanos = new AtomicLong();
    private ExternalAuthentication authentication;

    JwtAuthenticationTest() throws IOException, JOSEException {}

    private Path write(String... authenticators) throws IOException {
        return Files.writeString(
                directory.resolve("authentication.yaml"),
                MockIssuer.configuration("jwt: [" + String.join(", ", authenticators) + "]"));
    }

    private void open(String... authenticators) throws IOException {
        var config = new AuthenticationConfig(Optional.of(write(authenticators)), Optional.empty());
        authentication =
                new ExternalAuthentication(
                        config,
                        List.of(),
                        new LabelledMetrics(),
                        InstantSource.system(),
                        nanos::get);
    }

    private User user(String token) throws InterruptedException {
        var verdict = authentication.byIssuer(token);
        return assertInstanceOf(TokenVerdict.Accepted.class, verdict, verdict::toString).user();
    }

    private void assertRejected(String reason, String token) throws InterruptedException {
        String found =
                assertInstanceOf(TokenVerdict.Refused.class, authentication.byIssuer(token))
                        .reason();
        assertTrue(found.contains(reason), found);
    }

    private void pass(Duration time) {
        nanos.addAndGet(time.toNanos());
    }

    @Test
    void claimsMapToAUser() throws Exception {
        open(issuer.authenticator(BY_CLAIM));

        assertEquals(User.of("oidc:joe", "g:a", "g:b"), user(issuer.token("groups: [a, b]")));
        assertEquals(
                User.of("oidc:joe", "g:a"), user(issuer.token("groups: a, aud: [other, kube]")));
        assertEquals(User.of("oidc:joe"), user(issuer.token("")));
    }

    @Test
    void invalidTokensAreRejectedWithTheReason() throws Exception {
        open(issuer.authenticator(BY_CLAIM));
        String[] parts = issuer.token("").split("\\.", -1);
        String none =
                Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString("{\"alg\":\"none\"}".getBytes(UTF_8));

        assertRejected("token is expired", issuer.token("exp: 1000"));
        assertRejected("token is expired", issuer.token("exp: null"));
        assertRejected("before the nbf", issuer.token("nbf: 99999999999"));
        assertRejected("expected audience \"kube\" got [\"other\"]", issuer.token("aud: other"));
        assertRejected("parse username claim \"sub\"", issuer.token("sub: 7"));
        assertRejected("parse groups claim", issuer.token("groups: [1]"));
        assertRejected("malformed jwt", none + "." + parts[1] + ".");
        assertRejected(
                "unsupported algorithm",
                issuer.token(
                        "",
                        new OctetSequenceKeyGenerator(256).keyID("first").generate(),
                        JWSAlgorithm.HS256));
        pass(Duration.ofSeconds(1));
        assertRejected(
                "failed to verify id token signature",
                issuer.token("", MockIssuer.newKey("first"), JWSAlgorithm.ES256));
    }

    @Test
    void otherTokensAreUnknownAndCauseNoCall() throws Exception {
        open(issuer.authenticator(BY_CLAIM));

        for (String token :
                List.of(
                        "opaque",
                        "a.b.c",
                        "..",
                        issuer.token("iss: other"),
                        issuer.token("iss: []"))) {
            assertEquals(new TokenVerdict.Unknown(), authentication.byIssuer(token));
        }
        assertEquals(List.of(), issuer.endpoint.calls);
    }

    @Test
    void expressionsMapAndValidate() throws Exception {
        open(issuer.authenticator(BY_EXPRESSION));
        var extra =
                Map.of(
                        "authentication.kubernetes.io/credential-id",
                        List.of("JTI=t1"),
                        "example.org/team",
                        List.of("x"));

        assertEquals(
                new User("jürgen@example.org", "joe", List.of("a", "b"), new TreeMap<>(extra)),
                user(issuer.token(CLAIMS)));
        assertRejected("failed: unverified", issuer.token(CLAIMS + ", email_verified: false"));
        assertRejected("failed: reserved", issuer.token(CLAIMS + ", roles: 'system:masters'"));
        assertRejected("Got = other, want = example.org", issuer.token(CLAIMS + ", hd: other"));
        assertRejected("no such key: email", issuer.token(""));
        assertRejected("empty username", issuer.token(CLAIMS + ", email: ''"));
    }

    @Test
    void emailMustNotBeUnverified() throws Exception {
        open(issuer.authenticator("claimMappings: {username: {claim: email, prefix: ''}}"));

        assertEquals("a@b", user(issuer.token("email: a@b")).name());
        assertRejected("email not verified", issuer.token("email: a@b, email_verified: false"));
        assertRejected("email not verified", issuer.token("email: a@b, email_verified: 'true'"));
    }

    @Test
    void newKeyIsFetchedAtOnceAndWithdrawnKeyIsDroppedInTime() throws Exception {
        open(issuer.authenticator(BY_CLAIM));
        assertEquals("oidc:joe", user(issuer.token("")).name());
        issuer.key = new RSAKeyGenerator(2048).keyID("second").generate();
        pass(Duration.ofSeconds(1));
        String second = issuer.token("", issuer.key, JWSAlgorithm.RS256);
        assertEquals("oidc:joe", user(second).name());
        assertEquals("oidc:joe", user(issuer.token("", issuer.key, JWSAlgorithm.PS384)).name());

        issuer.key = MockIssuer.newKey("third");
        pass(IssuerKeys.REFRESH_INTERVAL);
        authentication.poll();

        await().until(() -> {
            pass(Duration.ofMinutes(1));
            return authentication.byIssuer(second) instanceof TokenVerdict.Refused;
        });
    }

    @Test
    void hangingIssuerDelaysNeitherKnownKeysNorOtherIssuers() throws Exception {
        try (var other = new MockIssuer()) {
            open(issuer.authenticator(BY_CLAIM), other.authenticator(BY_CLAIM));
            assertEquals("oidc:joe", user(issuer.token("")).name());
            int calls = issuer.endpoint.calls.size();
            issuer.endpoint.respondWith(_ -> new SynchronousQueue<Response>().take());
            pass(IssuerKeys.REFRESH_INTERVAL);
            authentication.poll();
            await().until(() -> issuer.endpoint.calls.size() > calls);

            assertEquals("oidc:ann", user(issuer.token("sub: ann")).name());
            assertEquals("oidc:bob", user(other.token("sub: bob")).name());
            assertEquals(calls + 1, issuer.endpoint.calls.size());
        }
    }

    @Test
    void failingIssuerIsRetriedByTimeAndNotByCallers() throws Exception {
        issuer.endpoint.respondWith(_ -> new Response(503, "down"));
        open(issuer.authenticator(BY_CLAIM));
        String token = issuer.token("");
        assertRejected("authenticator not initialized", token);
        assertRejected("authenticator not initialized", token);
        assertEquals(1, issuer.endpoint.calls.size());

        issuer.endpoint.respondWith(issuer::respond);
        pass(IssuerKeys.RETRY_INTERVAL);
        authentication.poll();

        await().until(() -> authentication.byIssuer(token) instanceof TokenVerdict.Accepted);
    }

    @Test
    void discoveryMayBeElsewhereButMustNameTheIssuer() throws Exception {
        String url = issuer.endpoint.url();
        open(
                issuer.authenticator(BY_CLAIM)
                        .replace(
                                "url: \"" + url,
                                "url: 'https://127.0.0.1:1', discoveryURL: \""
                                        + url
                                        + "/discovery"));

        assertRejected("authenticator not initialized", issuer.token("iss: 'https://127.0.0.1:1'"));
        assertEquals(
                List.of("/discovery"),
                issuer.endpoint.calls.stream().map(call -> call.path()).toList());
    }

    @Test
    void reloadAppliesAValidFileKeepsKeysAndIgnoresAnInvalidOne() throws Exception {
        open(issuer.authenticator(BY_CLAIM));
        String token = issuer.token("");
        assertEquals("oidc:joe", user(token).name());
        issuer.endpoint.respondWith(_ -> new Response(503, "down"));

        Path file = write(issuer.authenticator(BY_CLAIM.replace("oidc:", "new:")));
        authentication.poll();
        assertEquals("new:joe", user(token).name());

        for (String invalid :
                List.of("jwt: [", MockIssuer.configuration("anonymous: {enabled: false}"))) {
            Files.writeString(file, invalid);
            authentication.poll();
            assertEquals("new:joe", user(token).name());
        }
        Files.delete(file);
        authentication.poll();
        assertEquals("new:joe", user(token).name());

        var _ = write();
        authentication.poll();
        assertEquals(new TokenVerdict.Unknown(), authentication.byIssuer(token));
    }

    @Test
    void reloadWaitsUntilANewIssuerResponds() throws Exception {
        open(issuer.authenticator(BY_CLAIM));
        String token = issuer.token("");
        try (var next = new MockIssuer()) {
            next.endpoint.respondWith(_ -> new Response(503, "down"));
            var _ = write(next.authenticator(BY_CLAIM));

            authentication.poll();
            assertEquals("oidc:joe", user(token).name());

            next.endpoint.respondWith(next::respond);
            pass(IssuerKeys.RETRY_INTERVAL);
            authentication.poll();
            assertEquals("oidc:joe", user(next.token("")).name());
            assertEquals(new TokenVerdict.Unknown(), authentication.byIssuer(token));
        }
    }

    @Test
    void distributedGroupsAreFetchedAndVerified() throws Exception {
        open(issuer.authenticator(BY_CLAIM));
        String reference =
                "_claim_names: {groups: s}, _claim_sources: {s: {endpoint: '%s/claims', access_token: at}}"
                        .formatted(issuer.endpoint.url());
        issuer.distributedClaims = issuer.token("groups: [far]");

        assertEquals(List.of("g:far"), user(issuer.token(reference)).groups());
        assertEquals("Bearer at", issuer.endpoint.calls.getLast().authorization());

        issuer.distributedClaims = issuer.token("groups: [far], exp: 1");
        assertRejected(
                "could not expand distributed claims", issuer.token(reference + ", sub: ann"));
    }
}
