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
        if (surgesOnLostNodes(kubernetes, trireme) > 0) {
            return Optional.of("a surge replaced the pod of a lost node");
        }
        // Kubernetes prefers a free volume with fewer access modes.
        if (kubernetes.all(Kind.VOLUME).stream()
                .anyMatch(one -> reservedInVain(one, kubernetes, trireme))) {
            return Optional.of("a claim got the volume that was reserved for it");
        }
        // Kubernetes may give a bound volume that lost its claimRef to a waiting claim.
        if (trireme.all(Kind.VOLUME).stream().anyMatch(one -> takenFromClaim(one, kubernetes))) {
            return Optional.of("a volume went back to its bound claim");
        }
        // Kubernetes suspects a cycle of owners even after a claim's foreground deletion has ended.
        if (unblockedPods(kubernetes) > unblockedPods(trireme)
                && kubernetes.all(Kind.CLAIM).stream().anyMatch(Fields::terminating)) {
            return Optional.of("a foreground deletion went on waiting for a pod");
        }
        return kubernetes.all(Kind.STATEFUL_SET).stream()
                .findFirst()
                .flatMap(set -> findForStatefulSet(set, kubernetes, trireme));
    }

    /**
     * Kubernetes mostly taints a lost node before its pods become unready. The replacement of an
     * unready pod does not count against {@code maxSurge}.
     */
    static long surgesOnLostNodes(State kubernetes, State trireme) {
        boolean surges =
                trireme.all(Kind.DAEMON_SET).stream()
                        .map(set -> text(set, "/spec/updateStrategy/rollingUpdate/maxSurge"))
                        .anyMatch(surge -> surge.matches("[1-9].*"));
        return surges
                ? Math.max(0, waitingOnLostNodes(trireme) - waitingOnLostNodes(kubernetes))
                : 0;
    }

    private static long waitingOnLostNodes(State state) {
        var lost =
                state.nodes().stream()
                        .filter(node -> !Fields.ready(node))
                        .map(Fields::name)
                        .toList();
        return state.pods().stream()
                .filter(pod -> text(pod, "/status/phase").equals("Pending"))
                .filter(pod -> lost.contains(Fields.node(pod)))
                .count();
    }

    private static boolean reservedInVain(JsonNode volume, State kubernetes, State trireme) {
        String claim = text(volume, "/spec/claimRef/name");
        return volumeOf(claim, trireme).equals(Fields.name(volume))
                && !List.of("", Fields.name(volume)).contains(volumeOf(claim, kubernetes));
    }

    private static boolean takenFromClaim(JsonNode volume, State kubernetes) {
        String owner = text(volume, "/spec/claimRef/name");
        return kubernetes.all(Kind.CLAIM).stream()
                .filter(one -> Fields.name(one).equals(owner))
                .filter(one -> text(one, "/spec/volumeName").equals(Fields.name(volume)))
                .anyMatch(one -> text(one, "/status/phase").equals("Lost"));
    }

    private static long unblockedPods(State state) {
        return state.pods().stream()
                .map(pod -> text(pod, "/metadata/ownerReferences/0/blockOwnerDeletion"))
                .filter("false"::equals)
                .count();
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
