package io.trireme.protection.volume;

import tools.jackson.databind.JsonNode;

import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A pod that may have claims mounted.
 *
 * @param controlled whether something creates it again after a deletion
 */
record ClaimUser(String name, String uid, String node, boolean controlled, Set<String> claims) {
    /** Empty for a pod without a node or a claim, and for one that has ended. */
    static Optional<ClaimUser> find(JsonNode pod) {
        String name = pod.at("/metadata/name").asString();
        Set<String> claims =
                pod.at("/spec/volumes")
                        .valueStream()
                        .map(volume ->
                                volume.has("ephemeral")
                                        ? name + "-" + volume.path("name").asString()
                                        : volume.at("/persistentVolumeClaim/claimName")
                                                .asString(""))
                        .filter(claim -> !claim.isEmpty())
                        .collect(Collectors.toSet());
        var user =
                new ClaimUser(
                        name,
                        pod.at("/metadata/uid").asString(),
                        pod.at("/spec/nodeName").asString(""),
                        pod.at("/metadata/ownerReferences")
                                .valueStream()
                                .anyMatch(owner -> owner.path("controller").asBoolean(false)),
                        claims);
        boolean ended =
                Set.of("Succeeded", "Failed").contains(pod.at("/status/phase").asString(""));
        return Optional.of(user).filter(_ -> !ended && !claims.isEmpty() && !user.node.isEmpty());
    }
}
