package io.trireme.apiserver.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.apiserver.HttpHeaders;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Map;

final class ResourceClaimsTest {
    private static final String RBAC = "/apis/rbac.authorization.k8s.io/v1";
    private static final String CLAIMS =
            "/apis/resource.k8s.io/v1/namespaces/default/resourceclaims";
    private static final String ACCOUNT = "system:serviceaccount:default:driver";
    private static final String ALLOCATION =
            """
            "allocation":{"devices":{"results":[{"request":"r","driver":"d.io","pool":"p","device":"a"}]},
            "nodeSelector":{"nodeSelectorTerms":[{"matchFields":[{"key":"metadata.name","operator":"In","values":["n1"]}]}]}}\
            """;
    private static final Map<String, String> CHANGES =
            Map.of(
                    "report",
                    """
                    "devices":[{"driver":"d.io","pool":"p","device":"a"}]\
                    """,
                    "reserve",
                    """
                    "reservedFor":[{"resource":"pods","name":"p","uid":"u"}]\
                    """,
                    "deallocate",
                    "\"allocation\":null");

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "device.nothing | compilation failed",
                "device.driver | must evaluate to bool or the unknown type, not string",
                "cel.bind(m, device.attributes, m.all(a, m.all(b, m.all(c, m.all(d, a == d))))) | too complex, exceeds cost limit"
            })
    void badSelectorIsRejected(String expression, String message) throws InterruptedException {
        try (var registry = TestRegistry.open()) {
            var response = registry.call("POST", CLAIMS, claim(expression));

            assertEquals(422, response.status());
            assertTrue(response.text("/message").contains(message), response.body());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "reserve,binding,patch,'',n1,200",
        "reserve,binding,update,'',n1,422",
        "reserve,driver,*,'',n1,422",
        "deallocate,driver,*,'',n1,422",
        "report,binding,*,'',n1,422",
        "report,driver,associated-node:patch,d.io,n1,200",
        "report,driver,associated-node:patch,d.io,n2,422",
        "report,driver,arbitrary-node:patch,d.io,n2,200",
        "report,driver,arbitrary-node:patch,other.io,n1,422"
    })
    void eachPartOfTheStatusNeedsItsPermission(
            String change, String subresource, String verb, String driver, String node, int code)
            throws InterruptedException {
        try (var registry = TestRegistry.open()) {
            allocate(registry, ALLOCATION);
            registry.call(
                    "POST",
                    RBAC + "/clusterroles",
                    """
                    {"metadata":{"name":"r"},"rules":[
                    {"verbs":["patch"],"apiGroups":["*"],"resources":["resourceclaims/status"]},
                    {"verbs":["%s"],"apiGroups":["*"],"resources":["resourceclaims/%s"],"resourceNames":[%s]}]}\
                    """
                            .formatted(
                                    verb, subresource, driver.isEmpty() ? "" : '"' + driver + '"'));
            registry.call(
                    "POST",
                    RBAC + "/clusterrolebindings",
                    """
                    {"metadata":{"name":"b"},"subjects":[{"kind":"User","name":"%s"}],
                    "roleRef":{"kind":"ClusterRole","name":"r"}}\
                    """
                            .formatted(ACCOUNT));
            // A list waits for the caches, on which decisions are made.
            assertEquals(200, registry.get(RBAC + "/clusterrolebindings").status());

            var response =
                    registry.call(
                            "PATCH",
                            CLAIMS + "/c/status",
                            mergePatch()
                                    .and("Impersonate-User", ACCOUNT)
                                    .and(
                                            "Impersonate-Extra-authentication.kubernetes.io%2Fnode-name",
                                            node),
                            status(CHANGES.get(change)));

            assertEquals(code, response.status(), response.body());
            assertEquals(code == 422, response.body().contains("is forbidden: User"));
        }
    }

    @Test
    void deallocationDropsTheReportsOfDrivers() throws InterruptedException {
        try (var registry = TestRegistry.open()) {
            allocate(registry, ALLOCATION + "," + CHANGES.get("report"));

            var response =
                    registry.call(
                            "PATCH",
                            CLAIMS + "/c/status",
                            mergePatch(),
                            status(CHANGES.get("deallocate")));

            assertTrue(response.body().contains("\"status\":{}"), response.body());
        }
    }

    private static void allocate(TestRegistry registry, String fields) throws InterruptedException {
        registry.call("POST", CLAIMS, claim("true"));
        var response = registry.call("PATCH", CLAIMS + "/c/status", mergePatch(), status(fields));
        assertEquals(200, response.status(), response.body());
    }

    private static HttpHeaders mergePatch() {
        return HttpHeaders.of("Authorization", "Bearer admin")
                .and("Content-Type", "application/merge-patch+json");
    }

    private static String status(String fields) {
        return "{\"status\":{" + fields + "}}";
    }

    private static String claim(String expression) {
        return """
        {"metadata":{"name":"c"},"spec":{"devices":{"requests":[{"name":"r",
        "exactly":{"deviceClassName":"gpu","selectors":[{"cel":{"expression":"%s"}}]}}]}}}\
        """
                .formatted(expression);
    }
}
