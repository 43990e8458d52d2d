package io.trireme.deploy;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.client.ApiCall;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;
import io.trireme.client.tls.TlsContexts;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.operations.address.Membership;
import io.trireme.operations.status.ClusterStatus;
import io.trireme.operations.status.StatusReader;
import io.trireme.operations.status.StatusSummary;
import io.trireme.operations.status.StatusTable;
import io.trireme.server.Server;

import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.URI;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** One server in this process, whose leaders keep their Leases and lose their other permissions. */
final class StalledLeadersIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String ROLES = "/apis/rbac.authorization.k8s.io/v1/clusterroles/";
    private static final List<String> BROKEN =
            List.of("system:kube-scheduler", "system:controller:replicaset-controller");
    private static final String SETS = "/apis/apps/v1/namespaces/default/replicasets";
    private static final String ONLY_LEASES =
            """
            {"rules":[{"apiGroups":["coordination.k8s.io"],"resources":["leases"],"verbs":["*"]}]}
            """;
    private static final String NODE =
            """
            {"metadata":{"name":"n"},"status":{"allocatable":{"pods":"9"}}}
            """;
    private static final String POD =
            """
            {"metadata":{"name":"%1$s","labels":{"app":"%1$s"}},"spec":{
            "tolerations":[{"operator":"Exists"}],"containers":[{"name":"c","image":"i"}]}}
            """;
    private static final String SET =
            """
            {"metadata":{"name":"web"},"spec":{"selector":{"matchLabels":{"app":"web"}},"template":%s}}
            """
                    .formatted(POD.formatted("web"));

    @TempDir private Path directory;

    @Test
    void statusNamesTheCauseUntilTheDeletedRolesAreRecreated() throws Exception {
        var cluster = LocalCluster.forThisProcess(directory, 1);
        var config = cluster.configuration(cluster.layout().servers().getFirst().name());
        var admin = cluster.admin();
        var tls = TlsContexts.mutual(admin.ca(), admin.certificate(), admin.key());
        var address = URI.create("https://" + config.ownApi());
        try (var _ = Server.open(config, InstantSource.system(), new SecureRandom());
                var api = new HttpTransport(HttpTransportConfig.of(List.of(address), tls));
                var status =
                        StatusReader.of(
                                Membership.discovery(config, tls, StatusReader.TIMEOUT),
                                StatusReader.TIMEOUT)) {
            eventually()
                    .until(() ->
                            api.call(
                                            ApiCall.get(
                                                    "/api/v1/namespaces/default/serviceaccounts/default"))
                                    .success());
            for (String role : BROKEN) {
                send(api, "PATCH", ROLES + role, ONLY_LEASES);
            }
            send(api, "POST", "/api/v1/nodes", NODE);
            send(api, "POST", "/api/v1/namespaces/default/pods", POD.formatted("single"));
            send(api, "POST", SETS, SET);

            eventually().untilAsserted(() -> assertStalled(status.readWithVerdict()));
            String document = send(api, "GET", "/trireme/v1/cluster", "");
            assertTrue(document.contains("\"stalled\":\"replicaset-controller: "), document);
            assertTrue(
                    send(api, "GET", "/metrics", "")
                            .contains("trireme_component_stalled{name=\"scheduler\"} 1"));

            for (String role : BROKEN) {
                send(api, "DELETE", ROLES + role, "");
            }
            for (String role : BROKEN) {
                eventually().untilAsserted(() -> send(api, "GET", ROLES + role, ""));
            }
            // A change ends the controller's backoff.
            send(api, "PATCH", SETS + "/web", "{\"spec\":{\"replicas\":2}}");
            eventually()
                    .until(
                            () -> StatusSummary.of(status.readWithVerdict()).problemText(),
                            text ->
                                    text.lines()
                                            .allMatch(line ->
                                                    line.matches(
                                                            "node n is not Ready.*| +trireme .*")));
        }
    }

    private static void assertStalled(ClusterStatus status) {
        String table = StatusTable.of(status, Instant.EPOCH);
        for (String expected :
                List.of(
                        "controller-manager on .* is stalled: replicaset-controller: default/web .* cannot .*",
                        "scheduler on .* is stalled: .* cannot .*")) {
            assertTrue(table.lines().anyMatch(line -> line.matches(expected)), table);
        }
        assertFalse(StatusSummary.of(status).isHealthy());
    }

    /** The first handshake with a starting server can exceed the connect timeout. */
    private static ConditionFactory eventually() {
        return await().atMost(LIMIT)
                .pollInterval(Duration.ofMillis(500))
                .ignoreException(ApiUnreachableException.class);
    }

    private static String send(HttpTransport api, String method, String path, String json)
            throws InterruptedException {
        String type = method.equals("PATCH") ? "application/merge-patch+json" : "application/json";
        var response =
                api.call(
                        new ApiCall(
                                method,
                                path,
                                new TreeMap<>(Map.of("content-type", type)),
                                json.getBytes(UTF_8)));
        String body = new String(response.body(), UTF_8);
        assertTrue(response.success(), body);
        return body;
    }
}
