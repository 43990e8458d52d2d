package io.trireme.apiserver.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.store.memory.InMemoryStore;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** What becomes of other definitions while one and its objects are being deleted. */
final class DefinitionCleanupTest {
    private static final String DEFINITIONS =
            "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";

    private final QuorumStore store = new QuorumStore(new InMemoryStore());
    private final TestRegistry registry = TestRegistry.over(store);

    @AfterEach
    void close() {
        registry.close();
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(20))
                .pollInterval(Duration.ofMillis(5))
                .until(condition);
    }

    /** Makes a resource {@code plural.t.example.com} and waits until it is established. */
    private void define(String plural) throws InterruptedException {
        submit(plural, "K" + plural);
        await(() -> registry.get(definition(plural)).body().contains("InitialNamesAccepted"));
    }

    private void submit(String plural, String kind) throws InterruptedException {
        String definition =
                """
                {"metadata": {"name": "%1$s.t.example.com"},
                 "spec": {"group": "t.example.com", "scope": "Cluster",
                  "names": {"plural": "%1$s", "kind": "%2$s"},
                  "versions": [{"name": "v1", "served": true, "storage": true,
                                "schema": {"openAPIV3Schema": {"type": "object"}}}]}}
                """
                        .formatted(plural, kind);
        assertEquals(201, registry.call("POST", DEFINITIONS, definition).status());
    }

    private static String definition(String plural) {
        return DEFINITIONS + "/" + plural + ".t.example.com";
    }

    private static String objects(String plural) {
        return "/apis/t.example.com/v1/" + plural;
    }

    private void create(String plural, String name, String finalizers) throws InterruptedException {
        var created =
                registry.call(
                        "POST",
                        objects(plural),
                        """
                        {"apiVersion": "t.example.com/v1", "kind": "K%s",
                         "metadata": {"name": "%s", "finalizers": [%s]}}
                        """
                                .formatted(plural, name, finalizers));
        assertEquals(201, created.status(), created.body());
    }

    @Test
    void unchangedDefinitionGetsItsKindWhenTheHolderIsDeleted() throws Exception {
        define("first");
        submit("second", "Kfirst");
        await(() -> registry.get(definition("second")).body().contains("KindConflict"));

        assertEquals(200, registry.call("DELETE", definition("first"), "").status());

        await(() -> registry.get(definition("second")).body().contains("InitialNamesAccepted"));
    }

    @Test
    void newDefinitionIsServedWhileObjectsOfAnotherAreBeingDeleted() throws Exception {
        define("slow");
        create("slow", "held", "\"example.com/held\"");
        create("slow", "a", "");
        var begun = new CountDownLatch(1);
        var goOn = new CountDownLatch(1);
        store.beforeNextRemoval(() -> {
            begun.countDown();
            assertTrue(reached(goOn));
        });

        assertEquals(200, registry.call("DELETE", definition("slow"), "").status());
        assertTrue(reached(begun));
        define("young");
        create("young", "b", "");

        goOn.countDown();
        await(() -> registry.get(objects("slow") + "/a").status() == 404);
        assertEquals(200, registry.get(definition("slow")).status());
        registry.patch("merge", objects("slow") + "/held", "{\"metadata\":{\"finalizers\":null}}");
        await(() -> registry.get(definition("slow")).status() == 404);
    }

    /** Who has emptied a definition does not look again when it is gone. */
    @Test
    void nothingIsCreatedByAServerThatDoesNotKnowOfTheDeletion() throws Exception {
        define("gone");
        store.breakWatch();
        store.awaitStalledWatch();

        assertEquals(200, registry.call("DELETE", definition("gone"), "").status());

        var late =
                registry.call(
                        "POST",
                        objects("gone"),
                        """
                        {"apiVersion": "t.example.com/v1", "kind": "Kgone",
                         "metadata": {"name": "late"}}
                        """);
        assertEquals(403, late.status(), late.body());
    }

    private static boolean reached(CountDownLatch latch) {
        try {
            return latch.await(20, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Test
    void objectThatCannotBeDeletedHoldsUpNoOther() throws Exception {
        define("first");
        create("first", "a", "");
        create("first", "b", "");
        define("second");
        create("second", "c", "");
        store.refuseRemovalOf("a");

        assertEquals(200, registry.call("DELETE", definition("first"), "").status());
        assertEquals(200, registry.call("DELETE", definition("second"), "").status());

        await(() -> registry.get(definition("second")).status() == 404);
        await(() -> registry.get(objects("first") + "/b").status() == 404);
        assertEquals(200, registry.get(objects("first") + "/a").status());
    }

    @ParameterizedTest
    @ValueSource(strings = {"v1", "v9"})
    void namesakeOfABuiltInResourceNeitherWritesNorDeletesItsObjects(String version)
            throws Exception {
        String policies = "/apis/networking.k8s.io/%s/namespaces/default/networkpolicies";
        String policy =
                """
                {"apiVersion": "networking.k8s.io/%s", "kind": "NetworkPolicy",
                 "metadata": {"name": "%s"}, "spec": {"podSelector": {}}}
                """;
        assertEquals(
                201,
                registry.call("POST", policies.formatted("v1"), policy.formatted("v1", "deny"))
                        .status());
        var defined =
                registry.call(
                        "POST",
                        DEFINITIONS,
                        """
                        {"metadata": {"name": "networkpolicies.networking.k8s.io",
                                      "annotations": {"api-approved.kubernetes.io": "unapproved"}},
                         "spec": {"group": "networking.k8s.io", "scope": "Namespaced",
                          "names": {"plural": "networkpolicies", "kind": "NetworkPolicy"},
                          "versions": [{"name": "%s", "served": true, "storage": true,
                                        "schema": {"openAPIV3Schema": {"type": "object"}}}]}}
                        """
                                .formatted(version));
        assertEquals(201, defined.status(), defined.body());
        String namesake = DEFINITIONS + "/networkpolicies.networking.k8s.io";
        await(() -> registry.get(namesake).body().contains("InitialNamesAccepted"));
        assertEquals(
                404,
                registry.call("POST", policies.formatted("v9"), policy.formatted("v9", "forged"))
                        .status());

        assertEquals(200, registry.call("DELETE", namesake, "").status());

        await(() -> registry.get(namesake).status() == 404);
        assertEquals(200, registry.get(policies.formatted("v1") + "/deny").status());
    }

    @Test
    void objectsOfADefinitionThatServesNoVersionAreDeletedWithIt() throws Exception {
        define("retired");
        create("retired", "a", "");
        String unserve =
                """
                [{"op": "replace", "path": "/spec/versions/0/served", "value": false}]
                """;
        assertEquals(200, registry.patch("json", definition("retired"), unserve).status());

        assertEquals(200, registry.call("DELETE", definition("retired"), "").status());
        await(() -> registry.get(definition("retired")).status() == 404);

        define("retired");
        assertEquals("[]", registry.get(objects("retired")).json().path("items").toString());
    }
}
