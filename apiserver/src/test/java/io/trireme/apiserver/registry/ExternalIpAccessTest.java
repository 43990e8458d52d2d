package io.trireme.apiserver.registry;

import static io.trireme.apiserver.registry.AdmissionFixture.DEFAULT;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.apiserver.HttpHeaders;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The external IPs that a user with all rights in one namespace may give a Service. */
final class ExternalIpAccessTest {
    private static final String RBAC = "/apis/rbac.authorization.k8s.io/v1/";
    private static final String SERVICES = DEFAULT + "services";

    private final AdmissionFixture api = new AdmissionFixture();

    @BeforeEach
    void open() throws InterruptedException {
        api.create(
                "/api/v1/nodes",
                "{'metadata': {'name': 'n'}, 'status': {'addresses': [{'type': 'InternalIP', 'address': '192.0.2.1'}]}}");
        grant("namespaces/default/rolebindings", "all", "*", "*");
    }

    @AfterEach
    void close() {
        api.close();
    }

    private void grant(String bindings, String role, String verb, String resource)
            throws InterruptedException {
        api.create(
                RBAC + "clusterroles",
                "{'metadata': {'name': '%s'}, 'rules': [{'verbs': ['%s'], 'apiGroups': [''], 'resources': ['%s']}]}"
                        .formatted(role, verb, resource));
        api.create(
                RBAC + bindings,
                "{'metadata': {'name': 'b'}, 'subjects': [{'kind': 'User', 'name': 'tenant'}], 'roleRef': {'kind': 'ClusterRole', 'name': '%s'}}"
                        .formatted(role));
    }

    private static String service(String address, int port) {
        return "{'metadata': {'name': 's'}, 'spec': {'externalIPs': ['%s'], 'ports': [{'port': %d}]}}"
                .formatted(address, port);
    }

    private TestRegistry.Answer asTenant(String method, String target, String body)
            throws InterruptedException {
        var headers = HttpHeaders.EMPTY.and("Impersonate-User", "tenant");
        return api.registry.call(method, target, headers, body.replace('\'', '"'));
    }

    @ParameterizedTest
    @CsvSource({"192.0.2.1,80,201", "192.0.2.1,443,201", "192.0.2.1,22,403", "192.0.2.9,443,403"})
    void onlyTheWebPortsOfANodeNeedNoPermission(String address, int port, int status)
            throws InterruptedException {
        var response = asTenant("POST", SERVICES, service(address, port));

        assertEquals(status, response.status(), response::body);
        assertEquals(status == 403, response.body().contains(address + " port " + port));
    }

    @Test
    void clusterWidePermissionAllowsAnyAddress() throws InterruptedException {
        grant("clusterrolebindings", "external-ips", "create", "services/externalips");

        var response = asTenant("POST", SERVICES, service("192.0.2.9", 22));

        assertEquals(201, response.status(), response::body);
    }

    @ParameterizedTest
    @CsvSource({"192.0.2.9,25,200", "192.0.2.9,22,403", "192.0.2.1,25,403", "192.0.2.1,80,200"})
    void serviceKeepsWhatItHasAndGainsNothingElse(String address, int port, int status)
            throws InterruptedException {
        api.create(SERVICES, service("192.0.2.9", 25));

        var response = asTenant("PUT", SERVICES + "/s", service(address, port));

        assertEquals(status, response.status(), response::body);
        assertTrue(status == 200 || response.body().contains("services/externalips"));
    }
}
