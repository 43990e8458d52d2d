package io.trireme.apiserver.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.audit.AuditConfig;
import io.trireme.apiserver.audit.Auditor;
import io.trireme.apiserver.metrics.LabelledMetrics;
import io.trireme.apiserver.registry.TestRegistry.Answer;
import io.trireme.apiserver.registry.admission.AdmissionConfig;
import io.trireme.store.memory.InMemoryStore;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A registry with a default service account, and short ways to write objects for admission. */
final class AdmissionFixture implements AutoCloseable {
    static final String DEFAULT = "/api/v1/namespaces/default/";
    static final String REGISTRATION = "/apis/admissionregistration.k8s.io/v1/";

    final TestRegistry registry;

    AdmissionFixture() {
        this(new InMemoryStore(), AdmissionConfig.DEFAULT);
    }

    AdmissionFixture(InMemoryStore store, AdmissionConfig admission) {
        registry =
                TestRegistry.over(
                        store,
                        RegistryConfig.defaults()
                                .withTokens(TestRegistry.issuer())
                                .withAdmission(admission));
    }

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

    /**
     * The annotations of a successful create's audit event at a level, without those of
     * authorization.
     */
    Map<String, String> annotationsOf(String level, Path directory, String target, String body)
            throws IOException, InterruptedException {
        Path policy =
                Files.writeString(
                        directory.resolve("policy.yaml"),
                        "{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: "
                                + level
                                + "}]}");
        var log =
                new AuditConfig.Log(directory.resolve("audit.log"), 0, 0, Duration.ZERO, false, 0);
        var config = new AuditConfig(Optional.of(policy), Optional.of(log), Optional.empty());
        try (var auditor = Auditor.open(config, new LabelledMetrics(), InstantSource.system())) {
            auditor.start();
            var created = registry.postAudited(auditor, target, HttpHeaders.EMPTY, json(body));
            assertEquals(201, created.status(), created::body);
        }
        var found = new TreeMap<String, String>();
        Json.parse(Files.readAllLines(log.path()).getLast().getBytes(UTF_8))
                .path("annotations")
                .forEachEntry((key, value) -> found.put(key, value.asString()));
        found.keySet().removeIf(key -> key.startsWith("authorization.k8s.io/"));
        return found;
    }

    @Override
    public void close() {
        registry.close();
    }
}
