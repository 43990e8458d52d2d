package io.trireme.api.kinds.catalog;

import static io.trireme.api.kinds.catalog.GoldenRules.object;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.api.GroupVersionKind;
import io.trireme.api.kinds.KindRules;
import io.trireme.api.status.FieldError;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.function.Consumer;

/** Objects that the first release stored can be updated, although they could not be created. */
final class ReleasedObjectsTest {
    private final KindRules rules =
            BuiltInKinds.rules(new GroupVersionKind("apps", "v1", "StatefulSet"));

    private ObjectNode stored() {
        ObjectNode set =
                object(
                        """
                        {"metadata": {"name": "a", "namespace": "n", "resourceVersion": "1",
                           "finalizers": ["example.org/keep"]},
                         "spec": {"selector": {"matchLabels": {"a": "b"}},
                           "template": {"metadata": {"labels": {"a": "b"}},
                             "spec": {"containers": [{"name": "c", "image": "i"}]}},
                           "volumeClaimTemplates": [{"metadata": {"name": "data"},
                             "spec": {"accessModes": ["ReadWriteOnce"],
                               "resources": {"requests": {"storage": "1Gi"}}}}]}}
                        """);
        rules.applyDefaults(set);
        rules.prepareForCreate(set);
        return set;
    }

    private List<String> rejectedFields(ObjectNode before, Consumer<ObjectNode> change) {
        ObjectNode after = before.deepCopy();
        change.accept(after);
        rules.applyDefaults(after);
        rules.prepareForUpdate(after, before);
        return rules.validateUpdate(after, before).stream()
                .map(FieldError::field)
                .distinct()
                .toList();
    }

    private static void removeFinalizers(ObjectNode object) {
        object.withObject("/metadata").remove("finalizers");
    }

    private static void addOwner(ObjectNode object, String apiVersion) {
        object.withArray("/metadata/ownerReferences")
                .addObject()
                .put("apiVersion", apiVersion)
                .put("kind", "Owner")
                .put("name", "o")
                .put("uid", apiVersion);
    }

    @Test
    void claimTemplateWithAnotherApiVersionIsUnchanged() {
        ObjectNode before = stored();
        before.withObject("/spec/volumeClaimTemplates/0").put("apiVersion", "apps/v1");

        assertEquals(List.of(), rejectedFields(before, ReleasedObjectsTest::removeFinalizers));
        assertEquals(
                List.of("spec"),
                rejectedFields(
                        before,
                        set ->
                                set.withObject("/spec/volumeClaimTemplates/0/metadata")
                                        .put("name", "other")));
    }

    @Test
    void ownerWithoutAVersionMayStay() {
        ObjectNode before = stored();
        addOwner(before, "example.org/");

        assertEquals(List.of(), rejectedFields(before, ReleasedObjectsTest::removeFinalizers));
        assertEquals(
                List.of("metadata.ownerReferences.apiVersion"),
                rejectedFields(before, set -> addOwner(set, "example.com/")));
    }
}
