package io.trireme.apiserver.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.util.concurrent.Uninterruptibles;

import io.trireme.api.GroupResource;
import io.trireme.api.definition.CustomDefinition;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.registry.cache.StorageKeys;
import io.trireme.serving.http.TestPki;
import io.trireme.store.Bytes;
import io.trireme.store.Transaction;
import io.trireme.store.memory.InMemoryStore;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;

/** Custom resources from their definition to their end, through the handler. */
final class CustomResourcesTest {
    private static final String DEFINITIONS =
            "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
    private static final String WIDGETS = "/apis/shop.example.com/v1/namespaces/default/widgets";
    private static final String SPEC_SCHEMA =
            "/spec/versions/0/schema/openAPIV3Schema/properties/spec";
    private static final String ADD_FIELD =
            """
            [{"op": "add", "path": "%s/properties/keep", "value": {"type": "boolean"}}]
            """
                    .formatted(SPEC_SCHEMA);
    private static final String DEFINITION =
            """
            {"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
             "metadata": {"name": "widgets.shop.example.com"},
             "spec": {"group": "shop.example.com", "scope": "Namespaced",
              "names": {"plural": "widgets", "singular": "widget", "kind": "Widget",
                        "listKind": "WidgetList"},
              "versions": [
               {"name": "v1", "served": true, "storage": true,
                "schema": {"openAPIV3Schema": {"type": "object", "properties": {
                  "spec": {"type": "object", "properties": {
                    "size": {"type": "integer", "default": 3},
                    "color": {"type": "string"}}}}}},
                "selectableFields": [{"jsonPath": ".spec.color"}],
                "subresources": {"scale": {
                  "specReplicasPath": ".spec.size", "statusReplicasPath": ".status.size"}}},
               {"name": "v2", "served": true, "storage": false,
                "schema": {"openAPIV3Schema": {"type": "object", "properties": {
                  "spec": {"type": "object",
                           "x-kubernetes-preserve-unknown-fields": true}}}}}]}}
            """;

    private static void await(Callable<Boolean> condition) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(5))
                .until(condition);
    }

    private static void define(TestRegistry registry) throws InterruptedException {
        var created = registry.call("POST", DEFINITIONS, DEFINITION);
        assertEquals(201, created.status(), created.body());
        await(() -> established(registry));
        // Resources wait for what another server may have established just now, discovery does not.
        registry.catchUp();
    }

    private static void change(TestRegistry registry, String jsonPatch)
            throws InterruptedException {
        var changed = registry.patch("json", DEFINITIONS + "/widgets.shop.example.com", jsonPatch);
        assertEquals(200, changed.status(), changed.body());
        registry.catchUp();
    }

    private static boolean established(TestRegistry registry) throws InterruptedException {
        for (var condition :
                registry.get(DEFINITIONS + "/widgets.shop.example.com")
                        .json()
                        .at("/status/conditions")) {
            if (condition.path("type").asString().equals("Established")) {
                return condition.path("status").asString().equals("True");
            }
        }
        return false;
    }

    private static TestRegistry.Answer create(TestRegistry registry, String name, String color)
            throws InterruptedException {
        return registry.call(
                "POST",
                WIDGETS,
                """
                {"apiVersion": "shop.example.com/v1", "kind": "Widget",
                 "metadata": {"name": "%s"}, "spec": {"color": "%s", "lost": 1}}
                """
                        .formatted(name, color));
    }

    private static TestRegistry.Answer apply(TestRegistry registry, String manager, String spec)
            throws InterruptedException {
        return registry.call(
                "PATCH",
                WIDGETS + "/a?fieldManager=" + manager,
                HttpHeaders.of("Content-Type", "application/apply-patch+yaml"),
                """
                {"apiVersion": "shop.example.com/v1", "kind": "Widget",
                 "metadata": {"name": "a"}, "spec": %s}
                """
                        .formatted(spec));
    }

    @Test
    void objectIsPrunedDefaultedAndServedInBothVersions() throws Exception {
        try (var registry = TestRegistry.open()) {
            assertEquals("404 page not found\n", registry.get(WIDGETS).body());
            define(registry);
            var created = create(registry, "a", "red");
            assertEquals(201, created.status(), created.body());
            assertEquals(3, created.json().at("/spec/size").asInt());
            assertFalse(created.json().path("spec").has("lost"));
            var other = registry.get(WIDGETS.replace("/v1/", "/v2/") + "/a");
            assertEquals("shop.example.com/v2", other.text("/apiVersion"));
            assertEquals(created.json().get("spec"), other.json().get("spec"));
            assertEquals("WidgetList", registry.get(WIDGETS).text("/kind"));
        }
    }

    @Test
    void discoveryFollows() throws Exception {
        try (var registry = TestRegistry.open()) {
            assertEquals(404, registry.get("/apis/shop.example.com").status());
            define(registry);
            assertEquals(
                    "v2", registry.get("/apis/shop.example.com").text("/preferredVersion/version"));
            assertEquals(
                    "widgets", registry.get("/apis/shop.example.com/v1").text("/resources/0/name"));
        }
    }

    @Test
    void everyVersionHasAnApiServiceAsLongAsItIsServed() throws Exception {
        String apiServices = "/apis/apiregistration.k8s.io/v1/apiservices";
        try (var registry = TestRegistry.open()) {
            define(registry);
            await(() -> registry.get(apiServices + "/v2.shop.example.com").status() == 200);
            var one = registry.get(apiServices + "/v1.shop.example.com");
            assertEquals(1000, one.json().at("/spec/groupPriorityMinimum").asInt());
            assertEquals("Local", one.text("/status/conditions/0/reason"));
            registry.call("DELETE", apiServices + "/v1.shop.example.com", "");
            await(() -> registry.get(apiServices + "/v1.shop.example.com").status() == 200);
            registry.call("DELETE", DEFINITIONS + "/widgets.shop.example.com", "");
            await(() -> registry.get(apiServices).json().path("items").isEmpty());
        }
    }

    @Test
    void otherServerServesAsSoonAsItIsEstablished() throws Exception {
        try (var store = new InMemoryStore()) {
            try (var one = TestRegistry.over(store);
                    var other = TestRegistry.over(store)) {
                define(one);
                var created = create(other, "a", "red");
                assertEquals(201, created.status(), created.body());
            }
        }
    }

    @Test
    void serverThatStartsLaterServesWhatIsThere() throws Exception {
        try (var store = new InMemoryStore()) {
            try (var before = TestRegistry.over(store)) {
                define(before);
                create(before, "a", "red");
                before.api.close();
                try (var after = TestRegistry.over(store)) {
                    assertEquals("a", after.get(WIDGETS).text("/items/0/metadata/name"));
                }
            }
        }
    }

    @Test
    void watchSelectsByAFieldOfTheDefinition() throws Exception {
        try (var registry = TestRegistry.open()) {
            define(registry);
            try (var watch = registry.watch(WIDGETS + "?watch=1&fieldSelector=spec.color%3Dred")) {
                create(registry, "b", "blue");
                create(registry, "r", "red");
                assertEquals("r", watch.await(1).getFirst().at("/object/metadata/name").asString());
            }
        }
    }

    @Test
    void newSelectableFieldIsKnownOfObjectsThatAreThere() throws Exception {
        try (var registry = TestRegistry.open()) {
            define(registry);
            create(registry, "r", "red");
            create(registry, "b", "blue");
            var changed =
                    registry.patch(
                            "json",
                            DEFINITIONS + "/widgets.shop.example.com",
                            """
                            [{"op": "add", "path": "/spec/versions/0/selectableFields/-",
                              "value": {"jsonPath": ".spec.size"}}]
                            """);
            assertEquals(200, changed.status(), changed.body());
            await(() ->
                    registry.get(WIDGETS + "?fieldSelector=spec.size%3D3")
                                    .json()
                                    .path("items")
                                    .size()
                            == 2);
        }
    }

    @Test
    void deletedDefinitionTakesItsObjectsAndEndsTheirWatches() throws Exception {
        try (var registry = TestRegistry.open()) {
            define(registry);
            create(registry, "a", "red");
            try (var watch = registry.watch(WIDGETS + "?watch=1")) {
                watch.await(1);
                var deleted =
                        registry.call("DELETE", DEFINITIONS + "/widgets.shop.example.com", "");
                assertEquals(200, deleted.status(), deleted.body());
                assertEquals("DELETED", watch.await(2).get(1).at("/type").asString());
                watch.join(Duration.ofMinutes(1));
                assertTrue(watch.ended());
            }
            assertEquals(404, registry.get(WIDGETS).status());
            assertEquals(404, registry.get(DEFINITIONS + "/widgets.shop.example.com").status());
        }
    }

    @Test
    void definitionWaitsForTheFinalizersOfItsObjects() throws Exception {
        try (var registry = TestRegistry.open()) {
            define(registry);
            create(registry, "held", "red");
            registry.patch(
                    "merge", WIDGETS + "/held", "{\"metadata\":{\"finalizers\":[\"a.b/c\"]}}");
            registry.call("DELETE", DEFINITIONS + "/widgets.shop.example.com", "");
            await(() -> registry.get(WIDGETS + "/held").body().contains("deletionTimestamp"));
            var late = create(registry, "late", "red");
            assertEquals(403, late.status(), late.body());
            registry.patch("merge", WIDGETS + "/held", "{\"metadata\":{\"finalizers\":null}}");
            await(() -> registry.get(DEFINITIONS + "/widgets.shop.example.com").status() == 404);
        }
    }

    @Test
    void objectThatAsksForNoReplicasYetCanBeScaled() throws Exception {
        try (var registry = TestRegistry.open()) {
            define(registry);
            registry.call(
                    "POST",
                    WIDGETS,
                    """
                    {"apiVersion": "shop.example.com/v1", "kind": "Widget",
                     "metadata": {"name": "a"}}
                    """);
            String scale = WIDGETS + "/a/scale";
            assertEquals(500, registry.get(scale).status());
            assertEquals(
                    "the spec replicas field \".spec.size\" cannot be empty",
                    registry.patch("merge", scale, "{}").text("/message"));
            var scaled = registry.patch("merge", scale, "{\"spec\": {\"replicas\": 2}}");
            assertEquals(200, scaled.status(), scaled.body());
            assertEquals(2, registry.get(WIDGETS + "/a").json().at("/spec/size").asInt());
        }
    }

    @Test
    void strategicMergePatchIsRefused() throws Exception {
        try (var registry = TestRegistry.open()) {
            define(registry);
            create(registry, "a", "red");
            assertEquals(415, registry.patch("strategic-merge", WIDGETS + "/a", "{}").status());
            assertEquals(
                    415, registry.patch("strategic-merge", WIDGETS + "/a/scale", "{}").status());
        }
    }

    @Test
    void ruleReadsAFieldThatIsNamedLikeAReservedWord() throws Exception {
        try (var registry = TestRegistry.open()) {
            define(registry);
            change(
                    registry,
                    """
                    [{"op": "add", "path": "%1$s/properties/namespace", "value": {"type": "string"}},
                     {"op": "add", "path": "%1$s/x-kubernetes-validations",
                      "value": [{"rule": "!has(self.namespace) || self.namespace != 'kube-system'"}]}]
                    """
                            .formatted(SPEC_SCHEMA));
            create(registry, "a", "red");
            String patch = "{\"spec\": {\"namespace\": \"%s\"}}";

            assertEquals(
                    200, registry.patch("merge", WIDGETS + "/a", patch.formatted("shop")).status());
            assertEquals(
                    422,
                    registry.patch("merge", WIDGETS + "/a", patch.formatted("kube-system"))
                            .status());
        }
    }

    @Test
    void watchEndsWhenTheSchemaChangesAndResumesWithTheNewField() throws Exception {
        try (var registry = TestRegistry.open()) {
            define(registry);
            String version = create(registry, "a", "red").text("/metadata/resourceVersion");
            String resume = WIDGETS + "?watch=1&resourceVersion=" + version;
            try (var watch = registry.watch(resume)) {
                change(registry, ADD_FIELD);

                watch.join(Duration.ofSeconds(30));
                assertTrue(watch.ended());
            }
            registry.patch("merge", WIDGETS + "/a", "{\"spec\": {\"keep\": true}}");
            try (var watch = registry.watch(resume)) {
                assertTrue(watch.await(1).getFirst().at("/object/spec/keep").asBoolean(false));
            }
        }
    }

    @Test
    void laggingWatchNeverShowsALaterObjectByTheOldSchema() throws Exception {
        try (var registry = TestRegistry.open()) {
            define(registry);
            create(registry, "a", "red");
            registry.catchUp();
            var release = new CountDownLatch(1);
            try (var watch = registry.watch(WIDGETS + "?watch=1");
                    var other = TestRegistry.over(registry.store());
                    var _ =
                            registry.objects()
                                    .onChange(
                                            new GroupResource("", "configmaps"),
                                            () -> Uninterruptibles.awaitUninterruptibly(release))) {
                try {
                    watch.await(1);
                    // The held feed gets the definition and the object in one batch.
                    other.call(
                            "POST",
                            "/api/v1/namespaces/default/configmaps",
                            "{\"metadata\": {\"name\": \"c\"}}");
                    change(other, ADD_FIELD);
                    var patched =
                            other.patch("merge", WIDGETS + "/a", "{\"spec\": {\"keep\": true}}");
                    assertTrue(patched.json().at("/spec/keep").asBoolean(false));
                } finally {
                    release.countDown();
                }

                watch.join(Duration.ofSeconds(30));
                assertTrue(watch.ended());
                assertEquals(1, watch.await(1).size());
            }
        }
    }

    @Test
    void watchSurvivesAChangeOfTheDefinitionsLabels() throws Exception {
        try (var registry = TestRegistry.open()) {
            define(registry);
            try (var watch = registry.watch(WIDGETS + "?watch=1")) {
                change(
                        registry,
                        "[{\"op\": \"add\", \"path\": \"/metadata/labels\", \"value\": {\"a\": \"b\"}}]");
                create(registry, "a", "red");

                assertEquals("ADDED", watch.await(1).getFirst().path("type").asString());
            }
        }
    }

    @Test
    void onlyListsAndWatchesWorkWithoutANamespace() throws Exception {
        try (var registry = TestRegistry.open()) {
            define(registry);
            String all = "/apis/shop.example.com/v1/widgets";

            assertEquals(200, registry.get(all).status());
            assertEquals(404, registry.call("POST", all, "{}").status());
            assertEquals(404, registry.call("DELETE", all, "").status());
        }
    }

    @Test
    void metadataIsServedInProtobuf() throws Exception {
        try (var registry = TestRegistry.open()) {
            define(registry);
            create(registry, "a", "red");
            String protobuf = "application/vnd.kubernetes.protobuf";
            String partial = protobuf + ";as=PartialObjectMetadata%s;g=meta.k8s.io;v=v1";
            var ofOne = HttpHeaders.of("Accept", partial.formatted(""));

            var one = registry.call("GET", WIDGETS + "/a", ofOne, "");
            var list =
                    registry.call(
                            "GET",
                            WIDGETS,
                            HttpHeaders.of("Accept", partial.formatted("List")),
                            "");

            assertEquals("a", ProtobufBodies.object(one.bytes()).at("/metadata/name").asString());
            assertEquals(
                    "a",
                    ProtobufBodies.object(list.bytes()).at("/items/0/metadata/name").asString());
            assertEquals(
                    406,
                    registry.call("GET", WIDGETS, HttpHeaders.of("Accept", protobuf), "").status());
            try (var watch =
                    registry.watch(
                            WIDGETS
                                    + "?watch=1&allowWatchBookmarks=true&sendInitialEvents=true&resourceVersionMatch=NotOlderThan",
                            ofOne)) {
                await(() -> ProtobufBodies.events(watch.bytes()).size() >= 2);
                assertEquals(200, registry.call("DELETE", WIDGETS + "/a", ofOne, "").status());
                await(() -> ProtobufBodies.events(watch.bytes()).size() >= 3);
                var events = ProtobufBodies.events(watch.bytes());
                assertEquals(
                        List.of("ADDED", "BOOKMARK", "DELETED"), events.findValuesAsString("type"));
                assertEquals("a", events.at("/2/object/metadata/name").asString());
            }
        }
    }

    @Test
    void objectIsStillListedWhenItsFieldBecomesAnEmbeddedResource() throws Exception {
        try (var registry = TestRegistry.open()) {
            define(registry);
            String declare =
                    """
                    [{"op": "add", "path": "%s/properties/pod", "value": {"type": "object",
                      "x-kubernetes-preserve-unknown-fields": true, "x-kubernetes-embedded-resource": %s}}]
                    """;
            change(registry, declare.formatted(SPEC_SCHEMA, false));
            create(registry, "a", "red");
            registry.patch(
                    "merge",
                    WIDGETS + "/a",
                    """
                    {"spec": {"pod": {"metadata": {"name": "p", "labels": 1}}}}
                    """);

            change(registry, declare.formatted(SPEC_SCHEMA, true));

            assertEquals(
                    "{\"name\":\"p\"}",
                    registry.get(WIDGETS).json().at("/items/0/spec/pod/metadata").toString());
        }
    }

    @Test
    void definitionWaitsForAUsableCaBundleAndKeepsIt() throws Exception {
        String conversion =
                """
                "conversion": {"strategy": "Webhook", "webhook": {"conversionReviewVersions": ["v1"],
                 "clientConfig": {"url": "https://127.0.0.1:1", "caBundle": "Cg=="}}}, "scope":
                """;
        String path = DEFINITIONS + "/widgets.shop.example.com";
        String setBundle =
                """
                [{"op": "add", "path": "/spec/conversion/webhook/clientConfig/caBundle", "value": "%s"}]
                """;
        try (var registry = TestRegistry.open()) {
            assertEquals(
                    201,
                    registry.call("POST", DEFINITIONS, DEFINITION.replace("\"scope\":", conversion))
                            .status());
            await(() -> registry.get(path).body().contains("InvalidCABundle"));
            assertFalse(established(registry));

            change(registry, setBundle.formatted(new TestPki("CN=ca").caBundle()));
            await(() -> established(registry));

            var broken = registry.patch("json", path, setBundle.formatted("Cg=="));
            assertEquals(
                    "spec.conversion.webhookClientConfig.caBundle",
                    broken.text("/details/causes/0/field"));
        }
    }

    @Test
    void warningOfADeprecatedVersionNamesANewerOne() throws Exception {
        try (var registry = TestRegistry.open()) {
            define(registry);
            change(
                    registry,
                    """
                    [{"op": "add", "path": "/spec/versions/0/deprecated", "value": true}]
                    """);

            assertEquals(
                    List.of(
                            "299 - \"shop.example.com/v1 Widget is deprecated; use shop.example.com/v2 Widget\""),
                    registry.get(WIDGETS).headers().all("Warning"));
        }
    }

    @Test
    void definitionAddsNothingToABuiltInVersion() throws Exception {
        String definition =
                DEFINITION
                        .replace("shop.example.com", "networking.k8s.io")
                        .replace(
                                "\"metadata\": {",
                                "\"metadata\": {\"annotations\": {\"api-approved.kubernetes.io\": \"unapproved\"},");
        try (var registry = TestRegistry.open()) {
            assertEquals(201, registry.call("POST", DEFINITIONS, definition).status());

            await(() -> registry.get("/apis/networking.k8s.io/v2/widgets").status() == 200);
            assertEquals(404, registry.get("/apis/networking.k8s.io/v1/widgets").status());
            assertFalse(registry.get("/apis/networking.k8s.io/v1").body().contains("widgets"));
        }
    }

    @Test
    void objectIsReadByTheSchemasOfItsStoredAndItsServedVersion() throws Exception {
        try (var registry = TestRegistry.open()) {
            define(registry);
            create(registry, "a", "red");

            change(
                    registry,
                    """
                    [{"op": "replace", "path": "/spec/versions/0/storage", "value": false},
                     {"op": "replace", "path": "/spec/versions/1/storage", "value": true},
                     {"op": "add", "path": "%s/properties/keep", "value": {"type": "boolean", "default": true}},
                     {"op": "replace", "path": "/spec/versions/1/schema/openAPIV3Schema/properties/spec",
                      "value": {"type": "object", "properties": {"size": {"type": "integer"}}}}]
                    """
                            .formatted(SPEC_SCHEMA));

            assertEquals(
                    "{\"color\":\"red\",\"size\":3,\"keep\":true}",
                    registry.get(WIDGETS + "/a").json().get("spec").toString());
            assertEquals(
                    "{\"size\":3}",
                    registry.get(WIDGETS.replace("/v1/", "/v2/") + "/a")
                            .json()
                            .get("spec")
                            .toString());
        }
    }

    @Test
    void updateThatChangesNothingStoresANewDefault() throws Exception {
        String declare =
                """
                [{"op": "add", "path": "%s/properties/keep", "value": {"type": "boolean", "default": %s}}]
                """;
        try (var registry = TestRegistry.open()) {
            define(registry);
            create(registry, "a", "red");
            change(registry, declare.formatted(SPEC_SCHEMA, true));

            String version =
                    registry.patch("merge", WIDGETS + "/a", "{}").text("/metadata/resourceVersion");
            change(registry, declare.formatted(SPEC_SCHEMA, false));

            var again = registry.patch("merge", WIDGETS + "/a", "{}");
            assertTrue(again.json().at("/spec/keep").asBoolean(false));
            assertEquals(version, again.text("/metadata/resourceVersion"));
        }
    }

    @Test
    void updateThatChangesNothingDropsTheManagersOfARemovedVersion() throws Exception {
        try (var registry = TestRegistry.open()) {
            define(registry);
            create(registry, "a", "red");
            String inV2 = WIDGETS.replace("/v1/", "/v2/") + "/a";
            assertTrue(
                    registry.patch("merge", inV2, "{\"spec\": {\"size\": 5}}")
                            .json()
                            .at("/metadata/managedFields")
                            .toString()
                            .contains("/v2"));

            change(registry, "[{\"op\": \"remove\", \"path\": \"/spec/versions/1\"}]");

            var rewritten = registry.patch("merge", WIDGETS + "/a", "{}");
            assertEquals(200, rewritten.status());
            assertFalse(rewritten.body().contains("/v2"), rewritten.body());
        }
    }

    @Test
    void scaleIsAnsweredAlthoughTheSchemaPrunesTheReplicas() throws Exception {
        try (var registry = TestRegistry.open()) {
            define(registry);
            create(registry, "a", "red");
            change(
                    registry,
                    "[{\"op\": \"remove\", \"path\": \"%s/properties/size\"}]"
                            .formatted(SPEC_SCHEMA));

            var scaled =
                    registry.patch("merge", WIDGETS + "/a/scale", "{\"spec\": {\"replicas\": 2}}");

            assertEquals(200, scaled.status(), scaled.body());
        }
    }

    @Test
    void appliedNumberInADateIsInvalid() throws Exception {
        try (var registry = TestRegistry.open()) {
            define(registry);
            change(
                    registry,
                    """
                    [{"op": "add", "path": "%s/properties/color/format", "value": "date"}]
                    """
                            .formatted(SPEC_SCHEMA));

            var applied = apply(registry, "m", "{\"color\": 1}");

            assertEquals(422, applied.status(), applied.body());
        }
    }

    @Test
    void ownerOfAPartOwnsTheWholeOnceItIsAtomic() throws Exception {
        try (var registry = TestRegistry.open()) {
            define(registry);
            create(registry, "a", "red");
            change(
                    registry,
                    """
                    [{"op": "add", "path": "%s/properties/limits",
                      "value": {"type": "object", "additionalProperties": {"type": "integer"}}}]
                    """
                            .formatted(SPEC_SCHEMA));
            assertEquals(200, apply(registry, "first", "{\"limits\": {\"cpu\": 1}}").status());

            change(
                    registry,
                    """
                    [{"op": "add", "path": "%s/properties/limits/x-kubernetes-map-type", "value": "atomic"}]
                    """
                            .formatted(SPEC_SCHEMA));

            assertEquals(409, apply(registry, "second", "{\"limits\": {\"disk\": 1}}").status());
        }
    }

    @Test
    void discoveryOfAnotherServerGainsAndLosesTheGroup() throws Exception {
        try (var one = TestRegistry.open();
                var other = TestRegistry.over(one.store())) {
            define(one);
            other.catchUp();
            assertTrue(other.get("/apis").body().contains("shop.example.com"));

            assertEquals(
                    200,
                    one.call("DELETE", DEFINITIONS + "/widgets.shop.example.com", "").status());

            Awaitility.await()
                    .atMost(Duration.ofMinutes(2))
                    .until(() -> !other.get("/apis").body().contains("shop.example.com"));
        }
    }

    /** The API rejects such a schema, but an import brings those of apiextensions v1beta1. */
    @Test
    void importedDefinitionThatIsNotStructuralServesApply() throws Exception {
        try (var registry = TestRegistry.open()) {
            define(registry);
            var legacy =
                    (ObjectNode) registry.get(DEFINITIONS + "/widgets.shop.example.com").json();
            legacy.withObject("/metadata").put("generation", 2).remove("resourceVersion");
            legacy.withObject("/spec").put("preserveUnknownFields", true);
            var version = (ObjectNode) legacy.at("/spec/versions/0");
            version.remove("selectableFields");
            version.putObject("schema")
                    .withObject("/openAPIV3Schema/properties/list")
                    .put("type", "array");
            var key = StorageKeys.key(CustomDefinition.RESOURCE, "", "widgets.shop.example.com");
            var _ = registry.store().commit(Transaction.put(key, Bytes.utf8(legacy.toString())));
            registry.catchUp();

            var created = apply(registry, "m1", "{\"any\": 1}");

            assertEquals("{\"any\":1}", created.json().path("spec").toString(), created.body());
            assertEquals(409, apply(registry, "m2", "{\"any\": 2}").status());
        }
    }
}
