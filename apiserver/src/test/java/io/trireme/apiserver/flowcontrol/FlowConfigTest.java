package io.trireme.apiserver.flowcontrol;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.QueryParameters;
import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.User;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Optional;

/** The classification of requests and their cost in seats. */
final class FlowConfigTest {
    private static final String PODS = "/api/v1/namespaces/a/pods";
    private static final String LEASE = "/apis/coordination.k8s.io/v1/namespaces/a/leases/b";
    private static final User ALICE = User.of("alice", User.AUTHENTICATED);

    private FlowConfig config = new FlowConfig(List.of(), List.of());

    private static RequestInfo info(String method, String path) {
        return RequestInfo.of(
                new ApiRequest(
                        method,
                        path,
                        QueryParameters.EMPTY,
                        HttpHeaders.EMPTY,
                        new byte[0],
                        Optional.empty(),
                        "test"));
    }

    private String flow(String method, String path, User user) {
        var info = info(method, path);
        var schema =
                config.schemas().stream()
                        .filter(one -> one.matches(info, user))
                        .findFirst()
                        .orElseThrow();
        return schema.level() + "/" + schema.flow(info, user);
    }

    private static User account(String namespace) {
        return User.of(
                "system:serviceaccount:" + namespace + ":x",
                "system:serviceaccounts",
                User.AUTHENTICATED);
    }

    private static ObjectNode schema(String name, int precedence, String level) {
        return (ObjectNode)
                JsonMapper.shared()
                        .readTree(
                                """
                                {"metadata": {"name": "%s"}, "spec": {"matchingPrecedence": %d,
                                  "priorityLevelConfiguration": {"name": "%s"},
                                  "rules": [{"subjects": [{"kind": "User", "user": {"name": "alice"}}],
                                    "resourceRules": [{"verbs": ["list"], "apiGroups": [""],
                                                       "resources": ["pods"], "namespaces": ["*"]}],
                                    "nonResourceRules": [{"verbs": ["*"], "nonResourceURLs": ["/openapi/*"]}]}]}}
                                """
                                        .formatted(name, precedence, level));
    }

    @Test
    void defaultsSeparateTheControlPlaneFromTenants() {
        var node = User.of("n", User.NODES, User.AUTHENTICATED);
        for (String name : List.of(User.CONTROLLER_MANAGER_NAME, User.SCHEDULER_NAME)) {
            var leader = User.of(name, User.AUTHENTICATED);
            assertEquals("leader-election/" + name, flow("PUT", LEASE, leader));
            assertEquals("workload-high/a", flow("POST", PODS, leader));
        }
        assertEquals("node-high/n", flow("PUT", LEASE, node));
        assertEquals("node-high/n", flow("PATCH", "/api/v1/nodes/n/status", node));
        assertEquals("system/n", flow("GET", PODS, node));
        assertEquals("workload-high/a", flow("GET", PODS, account("kube-system")));
        assertEquals(
                "workload-low/system:serviceaccount:kube-system2:x",
                flow("PUT", LEASE, account("kube-system2")));
        assertEquals("global-default/alice", flow("GET", PODS, ALICE));
        assertEquals("exempt/", flow("GET", PODS, User.of("admin", User.MASTERS)));
        assertEquals("exempt/", flow("GET", "/readyz/etcd", User.ANONYMOUS));
    }

    @Test
    void lowestPrecedenceThenNameWinsAndDanglingSchemasAreSkipped() {
        config =
                new FlowConfig(
                        List.of(
                                schema("a", 7, "node-high"),
                                schema("c", 6, "exempt"),
                                schema("b", 6, "system"),
                                schema("d", 5, "missing")),
                        List.of());
        assertEquals("system/", flow("GET", PODS, ALICE));
        assertEquals("system/", flow("GET", "/openapi/v2", ALICE));
        assertEquals("global-default/alice", flow("POST", PODS, ALICE));
        assertEquals("global-default/alice", flow("GET", "/api/v1/pods", ALICE));
        assertEquals("global-default/alice", flow("GET", "/openapix", ALICE));
    }

    private static int seats(String path, String query, int seatsMax) {
        return new WorkEstimator(_ -> 750)
                .seats(info("GET", path), QueryParameters.parse(query), seatsMax);
    }

    @Test
    void listsCostASeatForEveryHundredObjectsThatTheyExamine() {
        assertEquals(8, seats(PODS, "", 10));
        assertEquals(4, seats(PODS, "", 4));
        assertEquals(2, seats(PODS, "limit=200", 10));
        assertEquals(8, seats(PODS, "limit=200&labelSelector=a", 10));
        assertEquals(8, seats(PODS, "limit=99999999999999999999", 10));
        assertEquals(1, seats(PODS + "/one", "", 10));
    }
}
