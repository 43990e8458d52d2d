package io.trireme.protection.history;

import io.trireme.api.GroupResource;
import io.trireme.api.volume.LocalVolumeProtocol;
import io.trireme.apiserver.ObjectReader;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.Map;
import java.util.Optional;

/** The fate of a deleted PersistentVolume's data. */
record VolumeData(boolean lost, String note) {
    static final VolumeData UNTOUCHED = new VolumeData(false, "");

    private static final String PROVISIONED_BY = "pv.kubernetes.io/provisioned-by";
    private static final String PENDING =
            "; its claim stays Pending, so delete that to start with an empty volume";

    /** Whether the volume is of the built-in provisioner. */
    static boolean isLocal(JsonNode volume) {
        return volume.at("/metadata/annotations")
                .path(PROVISIONED_BY)
                .asString("")
                .equals("trireme.io/local");
    }

    /** Whether a provisioner deletes the volume once its claim is gone. */
    static boolean goesWithClaim(JsonNode volume) {
        return volume.at("/metadata/annotations").has(PROVISIONED_BY)
                && volume.at("/spec/persistentVolumeReclaimPolicy").asString("").equals("Delete");
    }

    /** Returns {@code NAMESPACE/NAME} of the claim that has or reserves the volume, or empty. */
    static String claimOf(JsonNode volume) {
        JsonNode reference = volume.at("/spec/claimRef");
        return reference.has("name")
                ? reference.path("namespace").asString("")
                        + "/"
                        + reference.path("name").asString("")
                : "";
    }

    static VolumeData of(JsonNode volume, ObjectReader live) {
        String name = volume.at("/metadata/name").asString("");
        Optional<ObjectNode> present =
                live.find(new GroupResource("", "persistentvolumes"), "", name);
        if (!goesWithClaim(volume)
                || present.isPresent()
                || volume.at("/metadata/annotations").has(LocalVolumeProtocol.CREATING)) {
            return UNTOUCHED;
        }
        if (!isLocal(volume)) {
            return new VolumeData(true, "its provisioner has deleted the data" + PENDING);
        }
        String node =
                volume.at(
                                "/spec/nodeAffinity/required/nodeSelectorTerms/0/matchExpressions/0/values/0")
                        .asString("");
        String list =
                live.find(new GroupResource("", "nodes"), "", node)
                        .map(found ->
                                found.at("/metadata/annotations")
                                        .path(LocalVolumeProtocol.DELETED)
                                        .asString(""))
                        .orElse("");
        var kept =
                LocalVolumeProtocol.parse(
                        Map.of(LocalVolumeProtocol.DELETED, list), LocalVolumeProtocol.DELETED);
        if (kept.containsKey(name)) {
            return new VolumeData(
                    false, "with its data, which " + node + " keeps until " + kept.get(name));
        }
        return kept.size() >= LocalVolumeProtocol.LINES_MAX
                ? new VolumeData(false, "with its data, if " + node + " still has it")
                : new VolumeData(true, node + " no longer has the data" + PENDING);
    }
}
