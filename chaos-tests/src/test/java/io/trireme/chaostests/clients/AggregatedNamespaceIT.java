package io.trireme.chaostests.clients;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;

import io.trireme.chaostests.cluster.RunningCluster;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;

/** A namespace is emptied of what another API server holds, here of a single Egg. */
@Tag("chaos")
final class AggregatedNamespaceIT {
    private static final String API = "/apis/birds.example.com/v1";
    private static final String EGGS = API + "/namespaces/nest/eggs";

    private static final String MANIFESTS =
            """
            apiVersion: v1
            kind: Namespace
            metadata: {name: nest}
            ---
            apiVersion: v1
            kind: Service
            metadata: {name: birds, namespace: default}
            spec: {type: ExternalName, externalName: localhost}
            ---
            apiVersion: apiregistration.k8s.io/v1
            kind: APIService
            metadata: {name: v1.birds.example.com}
            spec:
              {group: birds.example.com, version: v1, groupPriorityMinimum: 1, versionPriority: 1,
               insecureSkipTLSVerify: true, service: {name: birds, namespace: default, port: PORT}}
            """;

    private static final String DISCOVERY =
            """
            {"kind": "APIResourceList", "apiVersion": "v1", "groupVersion": "birds.example.com/v1",
             "resources": [{"name": "eggs", "singularName": "egg", "namespaced": true,
               "kind": "Egg", "verbs": ["list", "delete"]}]}
            """;

    private static final String EGG =
            """
            {"kind": "Egg", "apiVersion": "birds.example.com/v1",
             "metadata": {"name": "one", "namespace": "nest", "uid": "1", "resourceVersion": "1"}}
            """;

    private volatile boolean deleted;

    @Test
    void whatAnAggregatedServerHoldsGoesWithItsNamespace() throws Exception {
        var server =
                HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        try (Closeable _ = () -> server.stop(0);
                var cluster = RunningCluster.up(1, 0)) {
            server.setHttpsConfigurator(new HttpsConfigurator(cluster.adminTls()));
            server.createContext("/", this::answer);
            server.start();
            var kubectl = cluster.kubectl();
            String port = Integer.toString(server.getAddress().getPort());
            kubectl.runWithInput(MANIFESTS.replace("PORT", port), "apply", "-f", "-")
                    .requireSuccess();
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> kubectl.run("get", "eggs", "-n", "nest").out().contains("one"));

            kubectl.run("delete", "namespace", "nest").requireSuccess();

            assertTrue(deleted);
        }
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            String found =
                    switch (exchange.getRequestMethod()
                            + " "
                            + exchange.getRequestURI().getPath()) {
                        case "GET " + API -> DISCOVERY;
                        case "GET " + EGGS -> eggs();
                        case "DELETE " + EGGS + "/one" -> {
                            deleted = true;
                            yield EGG;
                        }
                        default -> "";
                    };
            byte[] body = found.getBytes(UTF_8);
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(found.isEmpty() ? 404 : 200, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private String eggs() {
        return """
        {"kind": "EggList", "apiVersion": "birds.example.com/v1", "metadata": {}, "items": [%s]}
        """
                .formatted(deleted ? "" : EGG);
    }
}
