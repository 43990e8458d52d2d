package io.trireme.apiserver.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.apiserver.AuditAnnotations;
import io.trireme.apiserver.registry.TestRegistry.Answer;
import io.trireme.store.memory.InMemoryStore;

import java.util.Map;
import java.util.TreeMap;

/** A registry with a default service account, and short ways to write objects for admission. */
final class AdmissionFixture implements AutoCloseable {
    static final String DEFAULT = "/api/v1/namespaces/default/";
    static final String REGISTRATION = "/apis/admissionregistration.k8s.io/v1/";

    final TestRegistry registry =
            TestRegistry.over(
                    new InMemoryStore(),
                    RegistryConfig.defaults().withTokens(TestRegistry.issuer()));

    /** JSON in which {@code '} stands for a double quote and {@code `} for a single one. */
    static String json(String text) {
        return text.replace('\'', '"').replace('`', '\'');
    }

    /** A rule of a policy or webhook. The resource is written {@code group/version/resource}. */
    static String rule(String operation, String resource) {
        String[] parts = resource.split("/", 3);
        return "{'operations': ['%s'], 'apiGroups': ['%s'], 'apiVersions': ['%s'], 'resources': ['%s']}"
                .formatted(operation, parts[0], parts[1], parts[2]);
    }

    /** A pod with one container, and more fields of its spec, each after a comma. */
    static String pod(String name, String more) {
        return "{'metadata': {'name': '%s'}, 'spec': {'containers': [{'name': 'c', 'image': 'i'}] %s}}"
                .formatted(name, more);
    }

    static void assertDenied(int status, String messageEnd, Answer answer) {
        assertEquals(status, answer.status(), answer::body);
        assertTrue(answer.text("/message").endsWith(messageEnd), answer::body);
    }

    Answer post(String target, String body) throws InterruptedException {
        return registry.call("POST", target, json(body));
    }

    /** Creates an object and waits until admission sees it. */
    Answer create(String target, String body) throws InterruptedException {
        var created = post(target, body);
        assertEquals(201, created.status(), created::body);
        registry.catchUp();
        return created;
    }

    Answer patch(String target, String body) throws InterruptedException {
        return registry.patch("strategic-merge", target, json(body));
    }

    void createDefaultAccount() throws InterruptedException {
        create(DEFAULT + "serviceaccounts", "{'metadata': {'name': 'default'}}");
    }

    /** The audit annotations of a successful create. */
    Map<String, String> annotationsOf(AuditAnnotations annotations, String target, String body)
            throws InterruptedException {
        var created = annotations.collect(() -> post(target, body));
        assertEquals(201, created.status(), created::body);
        var found = new TreeMap<>(annotations.snapshot());
        found.keySet().removeIf(key -> key.startsWith("authorization.k8s.io/"));
        return found;
    }

    @Override
    public void close() {
        registry.close();
    }
}
