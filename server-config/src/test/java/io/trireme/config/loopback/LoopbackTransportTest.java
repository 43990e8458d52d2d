package io.trireme.config.loopback;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Namespace;
import io.trireme.api.codec.Json;
import io.trireme.apiserver.User;
import io.trireme.apiserver.registry.TestRegistry;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiResponse;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A call without a socket passes the same guards as one from outside. */
class LoopbackTransportTest {
    private static final String MAPS = "/api/v1/namespaces/default/configmaps";

    private final TestRegistry server = TestRegistry.withBootstrapRoles(InstantSource.system());
    private final LoopbackTransport admin =
            new LoopbackTransport(server.handler(), User.of("admin", User.MASTERS));
    private final LoopbackTransport bob =
            new LoopbackTransport(server.handler(), User.of("bob", User.AUTHENTICATED));

    @AfterEach
    void closeServer() {
        server.close();
    }

    @Test
    void userWithoutRightsMayNotWrite() throws InterruptedException {
        assertForbidden("User \"bob\" cannot create resource \"configmaps\"", bob.call(post(MAPS)));

        assertEquals(201, admin.call(post(MAPS)).status(), "the name is still free");
    }

    @Test
    void userWithoutRightsMayNotWatch() throws InterruptedException {
        var watch = ApiCall.get(MAPS + "?watch=true");
        try (var refused = bob.stream(watch);
                var allowed = admin.stream(watch)) {
            assertEquals(403, refused.status());
            assertEquals(200, allowed.status());
        }
    }

    @Test
    void admissionRefusesEvenWhomAuthorizationLetsPass() throws InterruptedException {
        var delete =
                new ApiCall("DELETE", "/api/v1/namespaces/default", new TreeMap<>(), new byte[0]);

        assertForbidden("this namespace may not be deleted", admin.call(delete));
    }

    @Test
    void nameInAReferenceCannotSelectAnotherPath() throws InterruptedException {
        assertEquals(201, admin.call(post(MAPS)).status());
        var client = new ApiClient(admin);

        for (String name : List.of("default/status", "default/configmaps/a", "default/", "..")) {
            assertEquals(Optional.empty(), client.resource(Namespace.class).find("", name), name);
        }
        assertEquals(Optional.empty(), client.resource(ConfigMap.class).find("default", "a/"));
    }

    @Test
    void percentEncodedNameIsFound() throws InterruptedException {
        var get = ApiCall.get("/apis/rbac.authorization.k8s.io/v1/clusterroles/system%3Anode");

        assertEquals(200, admin.call(get).status());
    }

    private static void assertForbidden(String why, ApiResponse answer) {
        String message = Json.parse(answer.body()).path("message").asString("");
        assertEquals(403, answer.status(), message);
        assertTrue(message.contains(why), message);
    }

    private static ApiCall post(String path) {
        return new ApiCall(
                "POST",
                path,
                new TreeMap<>(Map.of("content-type", "application/json")),
                "{\"metadata\":{\"name\":\"a\"}}".getBytes(UTF_8));
    }
}
