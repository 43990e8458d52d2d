package io.trireme.operations.addons;

import io.trireme.config.AddonLabel;
import io.trireme.operations.addons.AddonStore.State;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The rules for which objects an add-on may apply and delete. Pure.
 *
 * @param releaseNamespace if not empty, the objects of the add-on's Helm release are its own too
 */
record Ownership(String addon, String releaseNamespace) {
    private static final Set<String> DATA_KINDS =
            Set.of(
                    "CustomResourceDefinition.apiextensions.k8s.io",
                    "Namespace",
                    "PersistentVolumeClaim",
                    "PersistentVolume");
    private static final Set<String> SYSTEM_NAMESPACES =
            Set.of("default", "kube-system", "kube-public", "kube-node-lease");

    /** What becomes of an object that has left the manifests. */
    enum Fate {
        DELETE,
        /** It holds data, and stays in the inventory until the operator asks for its deletion. */
        KEEP,
        /** It leaves the inventory and stays in the cluster. */
        RELEASE
    }

    record Decision(Fate fate, String reason) {}

    Ownership(String addon) {
        this(addon, "");
    }

    static boolean holdsData(ObjectRef object) {
        return DATA_KINDS.contains(object.groupKind());
    }

    String fieldManager() {
        return "trireme-addon-" + addon;
    }

    /** The body of an apply. */
    ObjectNode mark(Manifest manifest, ObjectRef object) {
        ObjectNode body = manifest.tree();
        var metadata = (ObjectNode) body.get("metadata");
        metadata.put("name", object.name()).remove("namespace");
        if (!object.namespace().isEmpty()) {
            metadata.put("namespace", object.namespace());
        }
        metadata.withObjectProperty("labels").put(AddonLabel.KEY, addon);
        return body;
    }

    /** A copy of an object has the label too, but the field manager only if it was restored. */
    boolean owns(JsonNode live) {
        Optional<String> release = HelmRelease.findOwner(live);
        if (!releaseNamespace.isEmpty()
                && release.equals(Optional.of(releaseNamespace + "/" + addon))) {
            return true;
        }
        // After a handover, Helm has the fields before it writes its annotations.
        boolean handedOver =
                !releaseNamespace.isEmpty()
                        && release.isEmpty()
                        && EarlierManagers.findEntry(live, HelmRelease.FIELD_MANAGER).isPresent();
        return live.at("/metadata/labels").path(AddonLabel.KEY).asString("").equals(addon)
                && (handedOver || EarlierManagers.findEntry(live, fieldManager()).isPresent());
    }

    /** The add-on of each object in the other add-ons' inventories. */
    static Map<ObjectRef, String> holders(Map<String, State> others) {
        var holders = new HashMap<ObjectRef, String>();
        others.forEach(
                (name, one) -> one.inventory().forEach(it -> holders.put(it.object(), name)));
        return holders;
    }

    /** The claims, and the StatefulSets that own one, as those of an operator may. */
    static List<JsonNode> withOwningSets(
            List<? extends JsonNode> claims, List<? extends JsonNode> sets) {
        Set<JsonNode> owners = ownerUids(claims).collect(Collectors.toSet());
        return Stream.<JsonNode>concat(
                        claims.stream(),
                        sets.stream().filter(set -> owners.contains(set.at("/metadata/uid"))))
                .toList();
    }

    private static Stream<JsonNode> ownerUids(List<? extends JsonNode> objects) {
        return objects.stream()
                .flatMap(object -> object.at("/metadata/ownerReferences").valueStream())
                .map(owner -> owner.path("uid"));
    }

    /**
     * @param claims from {@link #withOwningSets}; the garbage collector might delete them with it
     */
    Decision planPrune(
            ObjectRef object,
            JsonNode live,
            Map<String, State> others,
            List<? extends JsonNode> claims,
            boolean deleteData) {
        if (!owns(live)) {
            return new Decision(Fate.RELEASE, "it no longer belongs to this add-on");
        }
        for (var other : others.entrySet()) {
            if (other.getValue().contested().contains(object)) {
                return new Decision(
                        Fate.RELEASE, "the add-on " + other.getKey() + " takes it over");
            }
        }
        if (object.hasKind("Namespace") && SYSTEM_NAMESPACES.contains(object.name())) {
            return new Decision(Fate.RELEASE, "the cluster needs it");
        }
        boolean ownsClaim = ownerUids(claims).anyMatch(live.at("/metadata/uid")::equals);
        boolean keptByHelm =
                live.at("/metadata/annotations")
                        .path("helm.sh/resource-policy")
                        .asString("")
                        .equals("keep");
        if (!ownsClaim && !keptByHelm && !holdsData(object)) {
            return new Decision(Fate.DELETE, "");
        }
        return deleteData
                ? new Decision(Fate.DELETE, "with all its data")
                : new Decision(
                        Fate.KEEP,
                        (ownsClaim ? "it owns a claim; " : "") + "--delete-data deletes it");
    }
}
