package io.trireme.deploy;

import static io.trireme.deploy.TestCluster.FIRST;
import static io.trireme.deploy.TestCluster.patiently;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.admin.Endpoint;
import io.trireme.operations.address.Membership;
import io.trireme.operations.status.ClusterStatus;
import io.trireme.operations.status.StatusReader;
import io.trireme.operations.status.StatusSummary;
import io.trireme.operations.status.StatusTable;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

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
        try (var api = TestCluster.of(directory, 1).start();
                var status =
                        StatusReader.of(
                                Membership.discovery(
                                        api.configuration(FIRST),
                                        Endpoint.adminTls(api.files().pkiFolder()),
                                        LIMIT),
                                LIMIT)) {
            for (String role : BROKEN) {
                api.require("PATCH", ROLES + role, ONLY_LEASES);
            }
            api.require("POST", "/api/v1/nodes", NODE);
            api.require("POST", "/api/v1/namespaces/default/pods", POD.formatted("single"));
            api.require("POST", SETS, SET);

            patiently().untilAsserted(() -> assertStalled(status.readWithVerdict()));
            String document = api.text("/trireme/v1/cluster");
            assertTrue(document.contains("\"stalled\":\"replicaset-controller: "), document);
            assertTrue(
                    api.text("/metrics")
                            .contains("trireme_component_stalled{name=\"scheduler\"} 1"));

            for (String role : BROKEN) {
                api.require("DELETE", ROLES + role, "");
            }
            for (String role : BROKEN) {
                patiently().untilAsserted(() -> api.require("GET", ROLES + role, ""));
            }
            // A change ends the controller's backoff.
            api.require("PATCH", SETS + "/web", "{\"spec\":{\"replicas\":2}}");
            patiently()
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
}
