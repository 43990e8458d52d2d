package io.trireme.apiserver.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.trireme.api.codec.Json;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.audit.AuditConfig;
import io.trireme.apiserver.audit.Auditor;
import io.trireme.apiserver.metrics.LabelledMetrics;
import io.trireme.apiserver.registry.TestRegistry.Answer;
import io.trireme.apiserver.tokens.TokenClaims.Reference;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import tools.jackson.databind.JsonNode;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Tokens that the cluster itself knows, made and used over one store with two servers. */
final class TokenRequestTest {
    private static final String ACCOUNTS = "/api/v1/namespaces/default/serviceaccounts";
    private static final String TOKEN = ACCOUNTS + "/a/token";
    private static final String PODS = "/api/v1/namespaces/default/pods";
    private static final String SECRETS = "/api/v1/namespaces/default/secrets";
    private static final String REVIEWS = "/apis/authentication.k8s.io/v1/selfsubjectreviews";

    private TestRegistry one;
    private TestRegistry other;

    @BeforeEach
    void open() throws Exception {
        one = TestRegistry.withBootstrapRoles();
        other = TestRegistry.over(one.store());
        other.catchUp();
        assertEquals(201, one.call("POST", ACCOUNTS, "{\"metadata\":{\"name\":\"a\"}}").status());
        String pod =
                """
                {"metadata":{"name":"p"},"spec":{"serviceAccountName":"a","nodeName":"gone",
                "containers":[{"name":"c","image":"i"}]}}\
                """;
        assertEquals(201, one.call("POST", PODS, pod).status());
    }

    @AfterEach
    void close() {
        other.close();
        one.close();
    }

    private Answer ask(String spec) throws InterruptedException {
        return one.call("POST", TOKEN, "{\"spec\":" + spec + "}");
    }

    private static Answer use(TestRegistry server, String token) throws InterruptedException {
        return server.call(
                "POST", REVIEWS, HttpHeaders.of("Authorization", "Bearer " + token), "{}");
    }

    private static JsonNode claims(Answer answer) {
        String token = answer.text("/status/token");
        return Json.parse(Base64.getUrlDecoder().decode(token.split("\\.", -1)[1]));
    }

    private static String forPod(String uid) {
        return "{\"expirationSeconds\":3607,\"boundObjectRef\":{\"kind\":\"Pod\",\"apiVersion\":"
                + "\"v1\",\"name\":\"p\""
                + (uid.isEmpty() ? "" : ",\"uid\":\"" + uid + "\"")
                + "}}";
    }

    @Test
    void tokenOfOneServerCountsAtOnceOnAnother() throws Exception {
        var answer = ask("{}");
        assertEquals(201, answer.status(), answer.body());
        var who = use(other, answer.text("/status/token"));
        assertEquals(201, who.status(), who.body());
        assertEquals("system:serviceaccount:default:a", who.text("/status/userInfo/username"));
        assertEquals("system:authenticated", who.text("/status/userInfo/groups/2"));
    }

    @Test
    void tokenOfAPodEndsWithThePodOnAllServers() throws Exception {
        String token = ask(forPod("")).text("/status/token");
        var who = use(other, token);
        assertEquals(
                "gone",
                who.json()
                        .at("/status/userInfo/extra")
                        .path("authentication.kubernetes.io/node-name")
                        .path(0)
                        .asString(),
                who.body());
        assertEquals(200, one.call("DELETE", PODS + "/p", "{\"gracePeriodSeconds\":0}").status());
        other.catchUp();
        assertEquals(401, use(other, token).status());
    }

    @Test
    void tokenOfAPodForTheServersCountsForAYearAndWarnsAfterAnHour() throws Exception {
        var answer = ask(forPod(""));
        long now = TestRegistry.NOW.getEpochSecond();
        assertEquals(now + 365 * 24 * 3600, claims(answer).path("exp").asLong());
        assertEquals(now + 3607, claims(answer).path("kubernetes.io").path("warnafter").asLong());
        assertEquals("2026-01-02T04:04:12Z", answer.text("/status/expirationTimestamp"));
        assertEquals(3607, answer.json().at("/spec/expirationSeconds").asInt());
    }

    @Test
    void tokenForOthersIsNotExtended() throws Exception {
        var answer = ask(forPod("").replace("{\"exp", "{\"audiences\":[\"x\"],\"exp"));
        assertEquals(TestRegistry.NOW.getEpochSecond() + 3607, claims(answer).path("exp").asLong());
        assertEquals(401, use(one, answer.text("/status/token")).status());
    }

    @Test
    void podOfAnotherUidIsAConflict() throws Exception {
        var answer = ask(forPod("other"));
        assertEquals(409, answer.status());
        assertEquals(
                "Operation cannot be fulfilled on Pod \"p\": the UID in the bound object reference"
                        + " (other) does not match the UID in record. The object might have been"
                        + " deleted and then recreated",
                answer.text("/message"));
    }

    @Test
    void podOfAnotherAccountIsRefused() throws Exception {
        assertEquals(201, one.call("POST", ACCOUNTS, "{\"metadata\":{\"name\":\"b\"}}").status());
        var answer = one.call("POST", ACCOUNTS + "/b/token", "{\"spec\":" + forPod("") + "}");
        assertEquals(
                "cannot bind token for serviceaccount \"b\" to pod running with different"
                        + " serviceaccount name.",
                answer.text("/message"));
    }

    @Test
    void requestForAnotherAccountThanTheUrlsIsRefused() throws Exception {
        var answer = one.call("POST", TOKEN, "{\"metadata\":{\"name\":\"b\"},\"spec\":{}}");
        assertEquals(422, answer.status());
        assertEquals(
                "TokenRequest.authentication.k8s.io \"a\" is invalid: metadata.name: Invalid value:"
                        + " \"b\": must match the service account name if specified",
                answer.text("/message"));
    }

    @Test
    void keysAreToldToServiceAccounts() throws Exception {
        String kid =
                Json.parse(
                                Base64.getUrlDecoder()
                                        .decode(
                                                ask("{}")
                                                        .text("/status/token")
                                                        .split("\\.", -1)[0]))
                        .path("kid")
                        .asString();
        assertEquals(kid, other.get("/openid/v1/jwks").text("/keys/0/kid"));
        var configuration = other.get("/.well-known/openid-configuration");
        assertEquals("https://127.0.0.1:6443/openid/v1/jwks", configuration.text("/jwks_uri"));
        assertTrue(one.get("/").body().contains("\"/openid/v1/jwks\""));
    }

    /** Stores a token of the account in the Secret a-token. */
    private String tokenInSecret(String labels) throws InterruptedException {
        var account = one.get(ACCOUNTS + "/a").json().path("metadata");
        String token =
                TestRegistry.issuer()
                        .signForSecret(
                                "default",
                                new Reference("a", account.path("uid").asString()),
                                "a-token");
        String secret =
                """
                {"metadata":{"name":"a-token","labels":{%s},
                "annotations":{"kubernetes.io/service-account.name":"a"}},
                "type":"kubernetes.io/service-account-token","data":{"token":"%s"}}\
                """
                        .formatted(
                                labels,
                                Base64.getEncoder().encodeToString(token.getBytes(US_ASCII)));
        assertEquals(201, one.call("POST", SECRETS, secret).status());
        return token;
    }

    /** The annotations of authentication in the audit event of a request with a token. */
    private Map<String, String> audited(String token, Path folder) throws Exception {
        var policy =
                Files.writeString(
                        folder.resolve("policy.yaml"),
                        "{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: Metadata}]}");
        var log = new AuditConfig.Log(folder.resolve("audit.log"), 0, 0, Duration.ZERO, false, 0);
        var config = new AuditConfig(Optional.of(policy), Optional.of(log), Optional.empty());
        var found = new TreeMap<String, String>();
        try (var auditor = Auditor.open(config, new LabelledMetrics(), InstantSource.system())) {
            auditor.start();
            var _ =
                    one.postAudited(
                            auditor,
                            REVIEWS,
                            HttpHeaders.of("Authorization", "Bearer " + token),
                            "{}");
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() ->
                            Files.exists(folder.resolve("audit.log"))
                                    && Files.readString(folder.resolve("audit.log"))
                                            .contains("responseStatus"));
        }
        Json.parse(Files.readAllLines(folder.resolve("audit.log")).getLast().getBytes(US_ASCII))
                .path("annotations")
                .forEachEntry((key, value) -> {
                    if (key.startsWith("authentication.k8s.io/")) {
                        found.put(key.substring(key.indexOf('/') + 1), value.asString());
                    }
                });
        return found;
    }

    @ParameterizedTest
    @CsvSource({"'', 201, manual-secret, a-token", "2025-01-01, 401, invalidated, a-token/default"})
    void useOfATokenInASecretIsNotedThereByDayAndAudited(
            String invalidSince, int status, String annotation, String value, @TempDir Path folder)
            throws Exception {
        String token =
                tokenInSecret(
                        "\"kubernetes.io/legacy-token-invalid-since\":\"" + invalidSince + '"');

        var answer = use(one, token);

        assertEquals(status, answer.status());
        assertEquals(Optional.empty(), answer.headers().first("Warning"));
        assertTrue(one.api.roundNow(Duration.ofMinutes(1)));
        assertEquals(
                "2026-01-02",
                one.get(SECRETS + "/a-token")
                        .text("/metadata/labels/kubernetes.io~1legacy-token-last-used"));
        assertEquals(
                Map.of(
                        "legacy-token",
                        "system:serviceaccount:default:a",
                        "legacy-token-" + annotation,
                        value),
                audited(token, folder));
    }

    @Test
    void userOfAGeneratedTokenIsWarned(@TempDir Path folder) throws Exception {
        String token = tokenInSecret("");
        one.patch("merge", ACCOUNTS + "/a", "{\"secrets\":[{\"name\":\"a-token\"}]}");
        one.catchUp();

        String warning = use(one, token).headers().first("Warning").orElseThrow();

        assertTrue(warning.contains("instead of auto-generated secret-based tokens"), warning);
        assertEquals("a-token", audited(token, folder).get("legacy-token-autogenerated-secret"));
    }

    @Test
    void tokenThatAPodHasNotReloadedIsAuditedAsStale(@TempDir Path folder) throws Exception {
        String token = ask(forPod("")).text("/status/token");

        one.stepWallClock(Duration.ofSeconds(3612));

        assertEquals(
                Map.of(
                        "stale-token",
                        "subject: system:serviceaccount:default:a, seconds after warning threshold: 5"),
                audited(token, folder));
    }

    @Test
    void bootstrapTokenMadeOnOneServerCountsOnAnother() throws Exception {
        String secret =
                """
                {"metadata":{"name":"bootstrap-token-abcdef"},"type":"bootstrap.kubernetes.io/token",
                "stringData":{"token-id":"abcdef","token-secret":"0123456789abcdef",
                "usage-bootstrap-authentication":"true",
                "auth-extra-groups":"system:bootstrappers:kubeadm:default-node-token"}}\
                """;
        assertEquals(
                201, one.call("POST", "/api/v1/namespaces/kube-system/secrets", secret).status());
        other.catchUp();

        var who = use(other, "abcdef.0123456789abcdef");

        assertEquals(201, who.status(), who.body());
        assertEquals(
                "{\"username\":\"system:bootstrap:abcdef\",\"groups\":[\"system:bootstrappers\","
                        + "\"system:bootstrappers:kubeadm:default-node-token\","
                        + "\"system:authenticated\"]}",
                who.json().at("/status/userInfo").toString());
        assertEquals(401, use(other, "abcdef.0123456789abcdeg").status());
    }

    @Test
    void deletingANodeEndsTheWatchesOfItsPodsTokensAndNoOthers() throws Exception {
        var _ = other.overWire();
        String lost = watcherOn("lost");
        String kept = watcherOn("kept");
        try (var revoked = watchWith(lost);
                var bystander = watchWith(kept)) {
            assertEquals(List.of(200, 200), List.of(revoked.status, bystander.status));
            for (String name : List.of("kept", "lost")) {
                assertEquals(
                        200,
                        one.call("DELETE", PODS + "/" + name, "{\"gracePeriodSeconds\":0}")
                                .status());
            }

            assertEquals(200, one.call("DELETE", "/api/v1/nodes/lost", "").status());

            Awaitility.await().atMost(Duration.ofSeconds(15)).until(revoked::ended);
            assertEquals(
                    201, one.call("POST", SECRETS, "{\"metadata\":{\"name\":\"new\"}}").status());
            assertEquals(
                    "new", bystander.await(1).getFirst().at("/object/metadata/name").asString());
        }
    }

    /** A kubelet may register its Node again while its pods run. */
    @Test
    void podThatOutlivesItsNodeMayWatchUntilItIsDeleted() throws Exception {
        var _ = other.overWire();
        String token = watcherOn("lost");
        assertEquals(200, one.call("DELETE", "/api/v1/nodes/lost", "").status());
        other.catchUp();
        try (var watch = watchWith(token)) {
            assertEquals(200, watch.status);

            assertEquals(200, one.call("DELETE", PODS + "/lost", "").status());

            Awaitility.await().atMost(Duration.ofSeconds(15)).until(watch::ended);
        }
        try (var again = watchWith(token)) {
            assertEquals(401, again.status);
        }
    }

    /** Returns the token of a pod on a new node. Both have this name, and it may watch Secrets. */
    private String watcherOn(String name) throws InterruptedException {
        assertEquals(
                201,
                one.call(
                                "POST",
                                "/api/v1/nodes",
                                "{\"metadata\":{\"name\":\"%s\"}}".formatted(name))
                        .status());
        String pod =
                """
                {"metadata":{"name":"%s"},"spec":{"serviceAccountName":"a","nodeName":"%1$s",
                "containers":[{"name":"c","image":"i"}]}}\
                """
                        .formatted(name);
        assertEquals(201, one.call("POST", PODS, pod).status());
        String binding =
                """
                {"metadata":{"name":"%s"},"roleRef":{"kind":"ClusterRole","name":"cluster-admin"},
                "subjects":[{"kind":"ServiceAccount","namespace":"default","name":"a"}]}\
                """
                        .formatted(name);
        assertEquals(
                201,
                one.call("POST", "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", binding)
                        .status());
        one.catchUp();
        other.catchUp();
        return ask("{\"boundObjectRef\":{\"kind\":\"Pod\",\"apiVersion\":\"v1\",\"name\":\"%s\"}}"
                        .formatted(name))
                .text("/status/token");
    }

    private OpenWatch watchWith(String token) throws InterruptedException {
        return other.watch(
                SECRETS + "?watch=true", HttpHeaders.of("Authorization", "Bearer " + token));
    }
}
