package io.trireme.apiserver.registry;

import static io.trireme.apiserver.TestWaits.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.api.codec.protobuf.ObjectMessage;
import io.trireme.apiserver.audit.AuditConfig;
import io.trireme.apiserver.authentication.AuthenticationConfig;
import io.trireme.apiserver.authentication.MockIssuer;
import io.trireme.apiserver.chain.RequestLimits;
import io.trireme.apiserver.upstream.MockEndpoint;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A whole API server with an audit log, a JWT issuer and a token webhook. */
class AuditAndAuthenticationIT {
    private static final String NAMESPACE = "/api/v1/namespaces/default";
    private static final String WHO_AM_I = "/apis/authentication.k8s.io/v1/selfsubjectreviews";
    private static final String POLICY =
            """
            apiVersion: audit.k8s.io/v1
            kind: Policy
            rules:
              - {level: RequestResponse, resources: [{resources: [configmaps]}], omitManagedFields: true}
              - {level: Metadata, omitStages: [RequestReceived]}
            """;

    @TempDir static Path directory;
    @AutoClose private static MockIssuer issuer;
    @AutoClose private static MockEndpoint webhook;
    @AutoClose private static LiveServer live;
    @AutoClose private static HttpClient client;

    @BeforeAll
    static void start() throws Exception {
        issuer = new MockIssuer();
        webhook = new MockEndpoint();
        webhook.respondWith(call ->
                new MockEndpoint.Response(
                        200,
                        "{\"status\":{\"authenticated\":%s,\"user\":{\"username\":\"hooked\"}}}"
                                .formatted(call.body().contains("\"opaque\""))));
        var log =
                new AuditConfig.Log(directory.resolve("audit.log"), 0, 0, Duration.ZERO, false, 0);
        var audit =
                new AuditConfig(
                        Optional.of(Files.writeString(directory.resolve("policy.yaml"), POLICY)),
                        Optional.of(log),
                        Optional.empty());
        var authentication =
                new AuthenticationConfig(
                        Optional.of(writeAuthentication("oidc:")),
                        Optional.of(
                                new AuthenticationConfig.Webhook(
                                        webhook.writeKubeconfig(directory, "{}"),
                                        "v1",
                                        Duration.ZERO)));
        live =
                new LiveServer(
                        directory,
                        RequestLimits.DEFAULT,
                        config -> config.withAudit(audit).withAuthentication(authentication));
        client = HttpClient.newBuilder().sslContext(live.pki.clientTls()).build();
    }

    private static Path writeAuthentication(String prefix) throws IOException {
        String jwt =
                issuer.authenticator(
                        "claimMappings: {username: {claim: sub, prefix: '" + prefix + "'}}");
        return Files.writeString(
                directory.resolve("authentication.yaml"),
                MockIssuer.configuration(
                        "anonymous: {enabled: true, conditions: [{path: /livez}]}\njwt: ["
                                + jwt
                                + "]"));
    }

    private static HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + live.port() + path));
    }

    private static HttpRequest.Builder request(
            String token, String method, String path, String json) {
        return request(path)
                .header("Authorization", "Bearer " + token)
                .method(method, HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')));
    }

    private static HttpResponse<byte[]> send(HttpRequest.Builder request) throws Exception {
        return client.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
    }

    private static List<JsonNode> logged(String text) throws IOException {
        String log = new String(Files.readAllBytes(directory.resolve("audit.log")), UTF_8);
        return log.substring(0, log.lastIndexOf('\n') + 1)
                .lines()
                .filter(line -> line.contains(text))
                .map(line -> Json.parse(line.getBytes(UTF_8)))
                .toList();
    }

    private static List<JsonNode> events(HttpResponse<?> response, int count) {
        String id = response.headers().firstValue("Audit-Id").orElseThrow();
        return await().until(
                        () -> logged("\"auditID\":\"" + id + '"'), found -> found.size() == count);
    }

    private static List<String> texts(JsonNode json, String... pointers) {
        return Stream.of(pointers).map(pointer -> json.at(pointer).asString("")).toList();
    }

    private static List<String> stages(List<JsonNode> events) {
        return events.stream().map(event -> event.path("stage").asString()).toList();
    }

    @Test
    void createIsLoggedWithItsObjectsAndGeneratedName() throws Exception {
        var response =
                send(
                        request(
                                        "admin",
                                        "POST",
                                        NAMESPACE + "/configmaps?fieldManager=m",
                                        "{'metadata':{'generateName':'a-'},'data':{'k':'v'}}")
                                .header("Audit-ID", "chosen")
                                .header("X-Forwarded-For", "192.0.2.1, junk"));
        String name = Json.parse(response.body()).at("/metadata/name").asString();

        var events = events(response, 2);

        assertEquals(List.of("RequestReceived", "ResponseComplete"), stages(events));
        assertFalse(events.getFirst().has("requestObject"));
        var last = events.getLast();
        assertEquals(
                List.of(
                        "chosen",
                        NAMESPACE + "/configmaps?fieldManager=m",
                        "admin",
                        name,
                        "201",
                        "v",
                        name,
                        "allow"),
                texts(
                        last,
                        "/auditID",
                        "/requestURI",
                        "/user/username",
                        "/objectRef/name",
                        "/responseStatus/code",
                        "/requestObject/data/k",
                        "/responseObject/metadata/name",
                        "/annotations/authorization.k8s.io~1decision"));
        assertEquals("[\"192.0.2.1\",\"127.0.0.1\"]", last.path("sourceIPs").toString());
        assertFalse(last.at("/responseObject/metadata").has("managedFields"));
    }

    @Test
    void protobufAndStreamedBodiesAreLoggedAsJson() throws Exception {
        String type = "application/vnd.kubernetes.protobuf";
        var object =
                (ObjectNode)
                        Json.parse(
                                "{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':'pb'}}"
                                        .replace('\'', '"')
                                        .getBytes(UTF_8));
        var created =
                send(
                        request("admin", "POST", NAMESPACE + "/configmaps", "")
                                .POST(
                                        HttpRequest.BodyPublishers.ofByteArray(
                                                ObjectMessage.of(object)
                                                        .orElseThrow()
                                                        .write(object)))
                                .header("Content-Type", type)
                                .header("Accept", type));
        assertEquals(
                List.of("pb", "pb", "pb"),
                texts(
                        events(created, 2).getLast(),
                        "/objectRef/name",
                        "/requestObject/metadata/name",
                        "/responseObject/metadata/name"));

        for (String accept : List.of(type, "application/json")) {
            var listed =
                    send(
                            request(
                                            "admin",
                                            "GET",
                                            NAMESPACE
                                                    + "/configmaps?fieldSelector=metadata.name=pb",
                                            "")
                                    .header("Accept", accept));
            assertEquals(
                    List.of("ConfigMapList", "pb"),
                    texts(
                            events(listed, 2).getLast(),
                            "/responseObject/kind",
                            "/responseObject/items/0/metadata/name"));
        }
    }

    @Test
    void bodyOverTheLimitIsLeftOutAndMarked() throws Exception {
        var response =
                send(
                        request(
                                "admin",
                                "POST",
                                NAMESPACE + "/configmaps",
                                "{'metadata':{'name':'large'}" + " ".repeat(1 << 20) + "}"));

        var event = events(response, 2).getLast();

        assertFalse(event.has("requestObject"));
        assertEquals("true", event.at("/annotations/audit.k8s.io~1truncated").asString());
    }

    @Test
    void watchIsLoggedWhenItStartsAndWhenItEnds() throws Exception {
        var response =
                client.send(
                        request(
                                        "admin",
                                        "GET",
                                        NAMESPACE + "/configmaps?watch=1&labelSelector=none",
                                        "")
                                .build(),
                        HttpResponse.BodyHandlers.ofInputStream());
        assertEquals(List.of("RequestReceived", "ResponseStarted"), stages(events(response, 2)));

        response.body().close();

        assertEquals(
                List.of("ResponseComplete", "watch", "200"),
                texts(events(response, 3).getLast(), "/stage", "/verb", "/responseStatus/code"));
    }

    @Test
    void rejectedRequestsAreLoggedWithoutTheirBodyOrToken() throws Exception {
        var unknown =
                events(send(request("wrong-token", "POST", NAMESPACE + "/configmaps", "{}")), 1)
                        .getFirst();
        var denied =
                events(send(request("alice", "POST", NAMESPACE + "/configmaps", "{}")), 2)
                        .getLast();

        assertEquals(
                List.of("ResponseStarted", "401", "Unauthorized"),
                texts(unknown, "/stage", "/responseStatus/code", "/responseStatus/reason"));
        assertEquals("{}", unknown.path("user").toString());
        assertEquals(
                List.of("403", "forbid"),
                texts(
                        denied,
                        "/responseStatus/code",
                        "/annotations/authorization.k8s.io~1decision"));
        assertFalse(unknown.has("requestObject") || denied.has("requestObject"));
        assertEquals(List.of(), logged("wrong-token"));
    }

    @Test
    void errorThatQuotesASecretIsLoggedWithoutItsMessage() throws Exception {
        live.create(
                NAMESPACE + "/secrets",
                "{\"metadata\":{\"name\":\"s\"},\"stringData\":{\"k\":\"canary\"}}");
        var response =
                send(
                        request(
                                        "admin",
                                        "PATCH",
                                        NAMESPACE + "/secrets/s",
                                        "{'metadata':{'labels':{'k':'canary!'}}}")
                                .header("Content-Type", "application/merge-patch+json"));
        assertTrue(new String(response.body(), UTF_8).contains("canary"));

        assertEquals(
                List.of("422", "Invalid"),
                texts(
                        events(response, 1).getFirst(),
                        "/responseStatus/code",
                        "/responseStatus/reason"));
        assertEquals(List.of(), logged("canary"));
        assertEquals(
                List.of("admin", "s"),
                texts(
                        logged(NAMESPACE + "/secrets\"").getFirst(),
                        "/user/username",
                        "/objectRef/name"));
    }

    @Test
    void podSecurityAnnotatesItsAuditMode() throws Exception {
        live.create(
                "/api/v1/namespaces",
                "{\"metadata\":{\"name\":\"audited\",\"labels\":{\"pod-security.kubernetes.io/audit\":\"baseline\"}}}");
        live.create(
                "/api/v1/namespaces/audited/serviceaccounts",
                "{\"metadata\":{\"name\":\"default\"}}");
        var response =
                send(
                        request(
                                "admin",
                                "POST",
                                "/api/v1/namespaces/audited/pods",
                                "{'metadata':{'name':'p'},'spec':{'hostPID':true,'containers':[{'name':'c','image':'i'}]}}"));

        assertEquals(
                List.of(
                        "201",
                        "privileged:latest",
                        "would violate PodSecurity \"baseline:latest\": host namespaces (hostPID=true)"),
                texts(
                        events(response, 1).getFirst(),
                        "/responseStatus/code",
                        "/annotations/pod-security.kubernetes.io~1enforce-policy",
                        "/annotations/pod-security.kubernetes.io~1audit-violations"));
    }

    /** The JDK's HTTP client cannot send such headers. The last byte of "à" is Latin-1's space. */
    @Test
    void impersonationHeadersAreUtf8() throws Exception {
        String response;
        try (var socket =
                live.pki.clientTls().getSocketFactory().createSocket("127.0.0.1", live.port())) {
            socket.getOutputStream()
                    .write(
                            ("POST "
                                            + WHO_AM_I
                                            + " HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer admin\r\nImpersonate-User: jürgen\r\nImpersonate-Group: 李à\r\nImpersonate-Extra-%C3%BC: ö\r\nContent-Length: 2\r\nConnection: close\r\n\r\n{}")
                                    .getBytes(UTF_8));
            response = new String(socket.getInputStream().readAllBytes(), UTF_8);
        }

        assertTrue(response.contains("\"username\":\"jürgen\""), response);
        var event =
                await().until(
                                () -> logged("\"impersonatedUser\":{\"username\":\"jürgen"),
                                found -> !found.isEmpty())
                        .getFirst();
        assertEquals(
                List.of("admin", "jürgen", "李à", "ö"),
                texts(
                        event,
                        "/user/username",
                        "/impersonatedUser/username",
                        "/impersonatedUser/groups/0",
                        "/impersonatedUser/extra/ü/0"));
    }

    @Test
    void eventNamesTheConstraintOfAnImpersonation() throws Exception {
        var response =
                send(
                        request("admin", "POST", WHO_AM_I, "{}")
                                .header("Impersonate-User", "system:node:n7"));

        assertEquals(
                List.of("system:node:n7", "impersonate:arbitrary-node"),
                texts(
                        events(response, 1).getFirst(),
                        "/impersonatedUser/username",
                        "/authenticationMetadata/impersonationConstraint"));
    }

    @Test
    void clientCertificateMayComeWithAnIntermediate() throws Exception {
        var issuing = live.pki.intermediate("CN=issuing", Duration.ofDays(1));
        var tls = live.pki.clientTls(issuing.client("CN=jürgen-李"), List.of(issuing.certificate()));
        try (var own = HttpClient.newBuilder().sslContext(tls).build()) {
            var response =
                    own.send(
                            request(WHO_AM_I)
                                    .POST(HttpRequest.BodyPublishers.ofString("{}"))
                                    .build(),
                            HttpResponse.BodyHandlers.ofByteArray());

            var user = Json.parse(response.body()).at("/status/userInfo");
            assertEquals("jürgen-李", user.path("username").asString());
            assertTrue(
                    user.at("/extra/authentication.kubernetes.io~1credential-id/0")
                            .asString()
                            .matches("X509SHA256=[0-9a-f]{64}"));
        }
    }

    private static String username(String token) throws Exception {
        return Json.parse(send(request(token, "POST", WHO_AM_I, "{}")).body())
                .at("/status/userInfo/username")
                .asString("");
    }

    private static JsonNode review(String token, String audiences) throws Exception {
        return Json.parse(
                        send(request(
                                        "admin",
                                        "POST",
                                        "/apis/authentication.k8s.io/v1/tokenreviews",
                                        "{'spec':{'token':'"
                                                + token
                                                + "','audiences':["
                                                + audiences
                                                + "]}}"))
                                .body())
                .path("status");
    }

    @Test
    void jwtAndWebhookTokensAuthenticateAndAreReviewed() throws Exception {
        String jwt = issuer.token("");

        assertEquals("oidc:joe", username(jwt));
        assertEquals("hooked", username("opaque"));
        assertEquals(
                List.of("oidc:joe", "system:authenticated"),
                texts(review(jwt, ""), "/user/username", "/user/groups/0"));
        assertEquals("hooked", review("opaque", "").at("/user/username").asString());
        assertFalse(review(jwt, "'vault'").has("authenticated"));
        assertTrue(
                review(issuer.token("exp: 1"), "")
                        .path("error")
                        .asString()
                        .contains("token is expired"));

        var _ = writeAuthentication("changed:");
        await().until(() -> username(jwt), "changed:joe"::equals);
    }

    @Test
    void anonymousRequestsReachOnlyTheListedPaths() throws Exception {
        assertEquals(200, send(request("/livez")).statusCode());
        assertEquals(401, send(request("/version")).statusCode());
    }
}
