package io.trireme.server.differential;

import static io.trireme.server.differential.Fields.text;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.Optional;

/** The accepted differences. A sequence's comparison ends at one, since the states have parted. */
final class Explanations {
    private Explanations() {}

    static Optional<String> find(State kubernetes, State trireme) {
        // Kubernetes updates a DaemonSet's nodes in random order.
        if (!kubernetes.all(Kind.DAEMON_SET).isEmpty()
                && kubernetes.linesOfAnyRollout().equals(trireme.linesOfAnyRollout())) {
            return Optional.of("a rollout chose other daemon pods");
        }
        // Kubernetes prefers a free volume with fewer access modes.
        if (kubernetes.all(Kind.VOLUME).stream()
                .anyMatch(one -> reservedInVain(one, kubernetes, trireme))) {
            return Optional.of("a claim got the volume that was reserved for it");
        }
        // Either may be first when the volume becomes free.
        if (kubernetes.all(Kind.VOLUME).stream()
                .anyMatch(one -> wentToRival(one, kubernetes, trireme))) {
            return Optional.of("two claims named one free volume");
        }
        return kubernetes.all(Kind.STATEFUL_SET).stream()
                .findFirst()
                .flatMap(set -> findForStatefulSet(set, kubernetes, trireme));
    }

    private static boolean reservedInVain(JsonNode volume, State kubernetes, State trireme) {
        String claim = text(volume, "/spec/claimRef/name");
        return volumeOf(claim, trireme).equals(Fields.name(volume))
                && !List.of("", Fields.name(volume)).contains(volumeOf(claim, kubernetes));
    }

    private static boolean wentToRival(JsonNode volume, State kubernetes, State trireme) {
        String name = Fields.name(volume);
        String winner = text(volume, "/spec/claimRef/name");
        return volumeOf(winner, trireme).equals(name)
                && trireme.all(Kind.VOLUME).stream()
                        .filter(one -> Fields.name(one).equals(name))
                        .map(one -> text(one, "/spec/claimRef/name"))
                        .anyMatch(rival ->
                                !rival.equals(winner) && volumeOf(rival, kubernetes).equals(name));
    }

    private static String volumeOf(String claim, State state) {
        return state.all(Kind.CLAIM).stream()
                .filter(one -> Fields.name(one).equals(claim))
                .map(one -> text(one, "/spec/volumeName"))
                .findFirst()
                .orElse("");
    }

    /** Kubernetes stops at a pod that it cannot create or repair, or that is unavailable. */
    private static Optional<String> findForStatefulSet(
            JsonNode set, State kubernetes, State trireme) {
        var pods = kubernetes.pods();
        String uid = text(set, "/metadata/uid");
        if (pods.stream()
                .anyMatch(pod ->
                        !text(pod, "/metadata/ownerReferences/0/uid").equals(uid)
                                && !adoptable(pod))) {
            return Optional.of("a foreign pod held the name of a StatefulSet's pod");
        }
        if (set.path("spec").has("volumeClaimTemplates")
                && pods.stream().anyMatch(pod -> !pod.path("spec").has("volumes"))) {
            return Optional.of("a StatefulSet adopted pods that lack its volumes");
        }
        if (text(set, "/spec/podManagementPolicy").equals("OrderedReady")
                && set.at("/status/availableReplicas").asInt(0) < set.at("/spec/replicas").asInt(0)
                && withoutClaimOwners(kubernetes).equals(withoutClaimOwners(trireme))) {
            return Optional.of("a retention policy reached the claim of an unavailable pod");
        }
        return Optional.empty();
    }

    private static boolean adoptable(JsonNode pod) {
        return !Fields.terminating(pod) && text(pod, "/metadata/labels/app").equals("w");
    }

    private static List<String> withoutClaimOwners(State state) {
        return state.lines().stream()
                .map(line -> line.replaceAll("^(CLAIM .*) ownerReferences=\\{\\{.*?}}", "$1"))
                .toList();
    }
}
