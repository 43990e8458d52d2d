package io.trireme.apiserver.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.Test;

import java.util.List;

final class UnprivilegedRulesTest {
    @Test
    void privilegedAndHostProcessContainersAreRejected() throws Exception {
        var config = RegistryConfig.defaults().withAllowPrivileged(false);
        try (var registry = TestRegistry.over(new InMemoryStore(), config)) {
            registry.call(
                    "POST",
                    "/api/v1/namespaces/default/serviceaccounts",
                    "{\"metadata\":{\"name\":\"default\"}}");

            var response =
                    registry.call(
                            "POST",
                            "/api/v1/namespaces/default/pods",
                            """
                            {"metadata":{"name":"ox"},"spec":{"hostNetwork":true,
                             "containers":[{"name":"c","image":"i","securityContext":
                              {"privileged":true,"windowsOptions":{"hostProcess":true}}}]}}\
                            """);

            assertEquals(
                    List.of(
                            "Forbidden: disallowed by cluster policy",
                            "Forbidden: hostProcess containers are disallowed by cluster policy"),
                    response.json().at("/details/causes").findValuesAsString("message"));
        }
    }
}
