package io.trireme.apiserver.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;

import io.trireme.api.codec.Json;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.authorization.AuthorizationConfig;
import io.trireme.apiserver.registry.TestRegistry.Answer;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A webhook before RBAC, which lets alice read ConfigMaps and nothing else. */
final class AuthorizationWebhookIT {
    private static final String SECRETS = "/api/v1/namespaces/default/secrets";
    private static final String CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";
    private static final String RBAC = "/apis/rbac.authorization.k8s.io/v1/";

    private final List<JsonNode> reviews = new CopyOnWriteArrayList<>();
    private volatile String response = "{\"status\":{\"allowed\":true}}";
    private HttpServer webhook;
    private TestRegistry server;
    private Path kubeconfig;

    @BeforeEach
    void openWebhook(@TempDir Path directory) throws IOException {
        webhook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        webhook.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        reviews.add(Json.parse(exchange.getRequestBody().readAllBytes()));
                        byte[] body = response.getBytes(UTF_8);
                        exchange.sendResponseHeaders(200, body.length);
                        exchange.getResponseBody().write(body);
                    }
                });
        webhook.start();
        kubeconfig =
                Files.writeString(
                        directory.resolve("kubeconfig"),
                        "clusters: [{cluster: {server: 'http://127.0.0.1:%d/'}}]"
                                .formatted(webhook.getAddress().getPort()));
    }

    @AfterEach
    void close() {
        if (server != null) {
            server.close();
        }
        webhook.stop(0);
    }

    /** A file as an editor on Windows saves it, with one piece of text replaced. */
    private AuthorizationConfig config(String from, String to) {
        String file =
                """
                apiVersion: apiserver.config.k8s.io/v1
                kind: AuthorizationConfiguration
                authorizers:
                - {type: Node, name: node}
                - type: Webhook
                  name: policy
                  webhook:
                    timeout: 30s
                    subjectAccessReviewVersion: v1
                    matchConditionSubjectAccessReviewVersion: v1
                    failurePolicy: Deny
                    connectionInfo: {type: KubeConfigFile, kubeConfigFile: '%s'}
                    matchConditions:
                    - expression: has(request.resourceAttributes)
                    - expression: request.resourceAttributes.namespace != 'kube-system'
                - {type: RBAC, name: rbac}
                """
                        .formatted(kubeconfig);
        return AuthorizationConfig.parse(
                ("\uFEFF" + file.replace(from, to).replace("\n", "\r\n")).getBytes(UTF_8));
    }

    private void open(String from, String to) throws InterruptedException {
        server =
                TestRegistry.over(
                        new InMemoryStore(),
                        RegistryConfig.defaults().withAuthorization(config(from, to)));
        String role =
                "{'metadata':{'name':'r'},'rules':[{'verbs':['list','create'],'apiGroups':['*'],'resources':['configmaps','selfsubjectrulesreviews']}]}";
        String binding =
                "{'metadata':{'name':'r'},'roleRef':{'kind':'ClusterRole','name':'r'},'subjects':[{'kind':'User','name':'alice'}]}";
        assertEquals(
                201, server.call("POST", RBAC + "clusterroles", role.replace('\'', '"')).status());
        assertEquals(
                201,
                server.call("POST", RBAC + "clusterrolebindings", binding.replace('\'', '"'))
                        .status());
        assertEquals(200, server.get(RBAC + "clusterrolebindings").status());
    }

    private Answer asAlice(String target) throws InterruptedException {
        return server.call("GET", target, HttpHeaders.of("Authorization", "Bearer alice"), "");
    }

    @Test
    void webhookGetsTheRequestWithItsSelectorsAndMayAllowIt() throws InterruptedException {
        open("", "");

        assertEquals(
                200, asAlice(SECRETS + "?fieldSelector=type!=a&labelSelector=app=web").status());

        String expected =
                """
                {"resourceAttributes":{"namespace":"default","verb":"list","version":"v1","resource":"secrets",
                  "fieldSelector":{"requirements":[{"key":"type","operator":"NotIn","values":["a"]}]},
                  "labelSelector":{"requirements":[{"key":"app","operator":"In","values":["web"]}]}},
                 "user":"alice","groups":["dev","system:authenticated"],"uid":"alice-uid"}\
                """;
        assertEquals(
                List.of(Json.parse(expected.getBytes(UTF_8))),
                reviews.stream().map(one -> one.path("spec")).toList());
    }

    @Test
    void denialEndsTheChainAndNoOpinionDoesNot() throws InterruptedException {
        open("timeout: 30s", "timeout: 30s\n    cacheUnauthorizedRequests: false");
        response = "{\"status\":{\"denied\":true,\"reason\":\"on holiday\"}}";
        var denied = asAlice(CONFIG_MAPS);
        assertEquals(403, denied.status());
        assertTrue(denied.text("/message").endsWith(": on holiday"), denied.body());
        String review =
                "{\"spec\":{\"user\":\"alice\",\"resourceAttributes\":{\"verb\":\"list\",\"resource\":\"configmaps\"}}}";
        assertEquals(
                "true",
                server.call("POST", "/apis/authorization.k8s.io/v1/subjectaccessreviews", review)
                        .text("/status/denied"));

        response = "{\"status\":{\"allowed\":false}}";
        assertEquals(200, asAlice(CONFIG_MAPS).status());
        assertEquals(403, asAlice(SECRETS).status());
    }

    @Test
    void responsesAreReusedForTheirTimeToLive() throws InterruptedException {
        open("Version: v1\n    match", "Version: v1beta1\n    match");
        assertEquals(200, asAlice(SECRETS).status());
        assertEquals("dev", reviews.getFirst().at("/spec/group/0").asString());
        response = "{\"status\":{\"allowed\":false}}";

        server.pass(Duration.ofSeconds(299));
        assertEquals(200, asAlice(SECRETS).status());
        server.pass(Duration.ofSeconds(2));
        assertEquals(403, asAlice(SECRETS).status());
        server.pass(Duration.ofSeconds(29));
        assertEquals(403, asAlice(SECRETS).status());
        assertEquals(2, reviews.size());
    }

    @Test
    void requestsOutsideTheConditionsAndOfAdministratorsAreNotSent() throws InterruptedException {
        open("", "");

        assertEquals(403, asAlice("/api/v1/namespaces/kube-system/secrets").status());
        assertEquals(403, asAlice("/metrics").status());
        assertEquals(200, server.get(SECRETS).status());
        assertEquals(List.of(), reviews);
    }

    @ParameterizedTest
    @CsvSource({"Deny, 500", "NoOpinion, 200"})
    void failurePolicyDecidesWhetherRbacIsAsked(String policy, int status)
            throws InterruptedException {
        open("Deny", policy);
        response = "<html>";

        assertEquals(status, asAlice(CONFIG_MAPS).status());
        assertEquals(500, asAlice(SECRETS).status());
    }

    @Test
    void webhookThatDoesNotRespondInTimeHasFailed() throws InterruptedException {
        open("30s", "100ms");
        webhook.removeContext("/");
        webhook.createContext("/", _ -> {});

        var answer = asAlice(CONFIG_MAPS);

        assertEquals(500, answer.status(), answer.body());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "30s | 31s | authorizers[1].webhook.timeout: Invalid value",
                "timeout | timout | unknown field \"authorizers[1].webhook.timout\"",
                "Deny | Allow | failurePolicy: Unsupported value",
                "name: rbac | name: node | authorizers[2].name: Duplicate value",
                "type: RBAC | type: Node | authorizers[2].type: Duplicate value",
                "type: RBAC | type: AlwaysAllow | must include RBAC",
                "kubeconfig' | missing' | missing does not exist",
                "Attributes.namespace | Attributes.space | matchConditions[1].expression: Invalid value",
                "has(request.resourceAttributes) | request.user | must evaluate to bool"
            })
    void mistakeInTheFileIsNamed(String from, String to, String message) {
        var error = assertThrows(IllegalArgumentException.class, () -> config(from, to));

        assertTrue(error.getMessage().contains(message), error.getMessage());
    }

    @Test
    void replacedChainDecidesTheNextRequestWithoutTheOldResponses() throws InterruptedException {
        open("", "");
        assertEquals(200, asAlice(SECRETS).status());
        response = "{\"status\":{\"denied\":true}}";

        server.api.authorizeBy(config("", ""));
        assertEquals(403, asAlice(SECRETS).status());
        assertEquals(403, asAlice(CONFIG_MAPS).status());

        server.api.authorizeBy(AuthorizationConfig.DEFAULT);
        assertEquals(200, asAlice(CONFIG_MAPS).status());
    }
}
