package io.trireme.controllers.daemonset;

import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.RollingUpdateDaemonSet;
import io.trireme.api.pod.PodStates;
import io.trireme.controllers.daemonset.DaemonPods.Place;
import io.trireme.controllers.workload.ClaimPlan;
import io.trireme.controllers.workload.Counts;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/** A DaemonSet with every node's place in it and the pods there. */
final class DaemonSetState {
    /** Where several are on a node the first is the one that counts. */
    private static final Comparator<Pod> BOUND_THEN_OLDEST =
            Comparator.comparing((Pod pod) -> pod.getSpec().getNodeName() == null)
                    .thenComparing(DaemonSetState::created)
                    .thenComparing(pod -> pod.getMetadata().getName());

    private final DaemonSet set;
    private final String hash;
    private final Pod anywhere;
    private final SortedMap<String, Place> places = new TreeMap<>();
    private final SortedMap<String, List<Pod>> podsByNode = new TreeMap<>();

    /**
     * @param hash of the present template
     * @param owned the set's pods; those that have ended and are being deleted don't count
     */
    DaemonSetState(DaemonSet set, String hash, List<Node> nodes, List<Pod> owned) {
        this.set = set;
        this.hash = hash;
        this.anywhere = DaemonPods.anywhere(set);
        for (Node node : nodes) {
            places.put(node.getMetadata().getName(), DaemonPods.place(anywhere, node));
        }
        owned.stream()
                .filter(pod -> !(PodStates.finished(pod) && PodStates.terminating(pod)))
                .sorted(BOUND_THEN_OLDEST)
                .forEach(this::add);
    }

    /** Adds a pod that was made after the others. */
    void add(Pod pod) {
        DaemonPods.node(pod)
                .ifPresent(
                        node -> podsByNode.computeIfAbsent(node, _ -> new ArrayList<>()).add(pod));
    }

    DaemonSet set() {
        return set;
    }

    /** The set's next pod for a node. */
    Pod newPod(String node) {
        return DaemonPods.forNode(set, anywhere, hash, node);
    }

    /** Whether a pod that was just created counts as the up-to-date pod of its node. */
    boolean recognized(Pod wanted, Pod stored) {
        return ClaimPlan.claims(set, set.getSpec().getSelector(), stored)
                && upToDate(stored)
                && DaemonPods.node(wanted).equals(DaemonPods.node(stored));
    }

    SortedMap<String, Place> places() {
        return Collections.unmodifiableSortedMap(places);
    }

    /** Whether a node exists and would get a pod of the present template. */
    boolean mayStart(String node) {
        return places.containsKey(node) && places.get(node).start();
    }

    /** The pods on or for a node. */
    List<Pod> pods(String node) {
        return Collections.unmodifiableList(podsByNode.getOrDefault(node, List.of()));
    }

    /** Nodes that have pods, existing or not. */
    List<String> populated() {
        return List.copyOf(podsByNode.keySet());
    }

    /** How many nodes should run a pod. */
    int desired() {
        return (int) places.values().stream().filter(Place::start).count();
    }

    boolean updatesOnDelete() {
        return set.getSpec().getUpdateStrategy() != null
                && "OnDelete".equals(set.getSpec().getUpdateStrategy().getType());
    }

    /** Whether an update starts the new pod of a node before it stops the old one. */
    boolean surges() {
        return rolling(RollingUpdateDaemonSet::getMaxSurge, 1) > 0;
    }

    int maxSurge() {
        return rolling(RollingUpdateDaemonSet::getMaxSurge, desired());
    }

    /** One if neither this nor the surge allows any, since an update could never move. */
    int maxUnavailable() {
        int unavailable = rolling(RollingUpdateDaemonSet::getMaxUnavailable, desired());
        return unavailable == 0 && maxSurge() == 0 && desired() > 0 ? 1 : unavailable;
    }

    private int rolling(Function<RollingUpdateDaemonSet, IntOrString> field, int total) {
        return Optional.ofNullable(set.getSpec().getUpdateStrategy())
                .filter(_ -> !updatesOnDelete())
                .map(strategy -> strategy.getRollingUpdate())
                .map(field)
                .map(value -> Counts.ofTotal(value, total, true))
                .orElse(0);
    }

    boolean upToDate(Pod pod) {
        return DaemonPods.upToDate(set, hash, pod);
    }

    boolean hasHash(Pod pod) {
        return DaemonPods.hash(pod).equals(hash);
    }

    Duration minReady() {
        return Duration.ofSeconds(Counts.orZero(set.getSpec().getMinReadySeconds()));
    }

    boolean available(Pod pod, Instant now) {
        return PodStates.serves(pod) && PodStates.available(pod, minReady(), now);
    }

    private static String created(Pod pod) {
        String time = pod.getMetadata().getCreationTimestamp();
        return time == null ? "" : time;
    }
}
