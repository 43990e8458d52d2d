package io.trireme.operations.addons;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.YamlTrees;
import io.trireme.operations.addons.AddonStatus.Phase;
import io.trireme.operations.addons.AddonStore.State;
import io.trireme.operations.addons.Ownership.Fate;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Map;

final class OwnershipTest {
    private static final Ownership WEB = new Ownership("web");
    private static final ObjectRef SECRET = new ObjectRef("", "Secret", "default", "a");
    private static final JsonNode OWN = live("web", "trireme-addon-web");

    private static JsonNode yaml(String text) {
        return YamlTrees.parse(text.getBytes(UTF_8)).value();
    }

    private static JsonNode live(String label, String manager) {
        return yaml(
                "metadata: {uid: u, labels: {trireme.io/addon: %s}, managedFields: [{manager: %s}]}"
                        .formatted(label, manager));
    }

    private static Fate fate(ObjectRef object, JsonNode live, boolean deleteData) {
        return WEB.planPrune(object, live, Map.of(), List.of(), deleteData).fate();
    }

    @Test
    void onlyAnObjectWithTheLabelAndTheFieldManagerIsDeleted() {
        assertEquals(Fate.DELETE, fate(SECRET, OWN, false));
        assertEquals(Fate.RELEASE, fate(SECRET, live("web", "kubectl"), true));
        assertEquals(Fate.RELEASE, fate(SECRET, live("other", "trireme-addon-web"), true));
    }

    @Test
    void handedOverObjectBelongsToTheReleaseBeforeHelmHasAnnotatedIt() {
        var release = new Ownership("web", "shop");
        var handedOver = (ObjectNode) live("web", "helm");

        assertTrue(release.owns(handedOver));
        assertFalse(WEB.owns(handedOver));
        assertFalse(release.owns(live("other", "helm")));
        handedOver.withObject("/metadata/annotations").put("meta.helm.sh/release-name", "other");
        assertFalse(release.owns(handedOver));
    }

    @Test
    void kindsThatHoldDataAreDeletedOnlyOnRequest() {
        for (ObjectRef object :
                List.of(
                        new ObjectRef("", "Namespace", "", "a"),
                        new ObjectRef("", "PersistentVolume", "", "a"),
                        new ObjectRef("", "PersistentVolumeClaim", "default", "a"),
                        new ObjectRef(
                                "apiextensions.k8s.io", "CustomResourceDefinition", "", "a"))) {
            assertEquals(Fate.KEEP, fate(object, OWN, false), object::toString);
            assertEquals(Fate.DELETE, fate(object, OWN, true), object::toString);
        }
        assertEquals(
                Fate.RELEASE, fate(new ObjectRef("", "Namespace", "", "kube-system"), OWN, true));
    }

    @Test
    void ownerOfAClaimIsKept() {
        var database = new ObjectRef("example.com", "Database", "default", "a");
        var claims = List.of(yaml("metadata: {ownerReferences: [{uid: u}]}"));

        assertEquals(Fate.KEEP, WEB.planPrune(database, OWN, Map.of(), claims, false).fate());
    }

    @Test
    void ownerOfAStatefulSetIsKeptIfThatOwnsAClaim() {
        var database = new ObjectRef("example.com", "Database", "default", "a");
        var sets = List.of(yaml("metadata: {uid: s, ownerReferences: [{uid: u}]}"));
        var owned = List.of(yaml("metadata: {ownerReferences: [{uid: s}]}"));
        var retained = List.of(yaml("metadata: {name: data}"));

        assertEquals(
                Fate.KEEP,
                WEB.planPrune(database, OWN, Map.of(), Ownership.withOwningSets(owned, sets), false)
                        .fate());
        assertEquals(
                Fate.DELETE,
                WEB.planPrune(
                                database,
                                OWN,
                                Map.of(),
                                Ownership.withOwningSets(retained, sets),
                                false)
                        .fate());
    }

    @Test
    void objectThatAnotherAddonWantsIsHandedOver() {
        var other = new State("1", Phase.FAILED, List.of(), List.of(), List.of(SECRET), List.of());

        assertEquals(
                Fate.RELEASE,
                WEB.planPrune(SECRET, OWN, Map.of("b", other), List.of(), true).fate());
    }
}
