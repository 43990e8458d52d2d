package io.trireme.controllers.statefulset;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.RollingUpdateStatefulSetStrategy;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.trireme.api.pod.PodStates;
import io.trireme.controllers.workload.Counts;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** A StatefulSet with its pods by ordinal and the two versions of its template. */
final class StatefulSetState {
    /** Pods created in one step; the rest follows when the cache shows these. */
    static final int BURST_MAX = 500;

    private final StatefulSet set;
    private final Version current;
    private final Version update;
    private final TreeMap<Long, Pod> pods = new TreeMap<>();
    private final Map<String, PersistentVolumeClaim> claims;

    /**
     * A template of the set.
     *
     * @param name of the ControllerRevision that holds it
     */
    record Version(String name, PodTemplateSpec template) {}

    /**
     * @param current what pods below the partition have
     * @param update what all other pods should have
     * @param owned the set's pods
     * @param claims those that exist of the set's pods, by name
     */
    StatefulSetState(
            StatefulSet set,
            Version current,
            Version update,
            List<Pod> owned,
            Map<String, PersistentVolumeClaim> claims) {
        this.set = set;
        this.current = current;
        this.update = update;
        this.claims = claims;
        owned.forEach(pod -> PodIdentity.ordinal(set, pod).ifPresent(at -> pods.put(at, pod)));
    }

    /**
     * The wanted ordinals that one step works on, lowest first: those that have a pod and the first
     * {@value #BURST_MAX} that have none.
     */
    static SortedSet<Long> stepOrdinals(StatefulSet set, Set<Long> present) {
        long end = start(set) + replicas(set);
        SortedSet<Long> ordinals = new TreeSet<>(new TreeSet<>(present).subSet(start(set), end));
        int missing = 0;
        for (long ordinal = start(set); ordinal < end && missing < BURST_MAX; ordinal++) {
            missing += ordinals.add(ordinal) ? 1 : 0;
        }
        return ordinals;
    }

    /** Ordinals are longs, because the start and the replicas may each be the largest int. */
    static long start(StatefulSet set) {
        return set.getSpec().getOrdinals() == null
                ? 0
                : Counts.orZero(set.getSpec().getOrdinals().getStart());
    }

    static int replicas(StatefulSet set) {
        Integer replicas = set.getSpec().getReplicas();
        return replicas == null ? 1 : replicas;
    }

    static Duration minReady(StatefulSet set) {
        return Duration.ofSeconds(Counts.orZero(set.getSpec().getMinReadySeconds()));
    }

    /** Whether pods come, go and change one after the other. */
    static boolean ordered(StatefulSet set) {
        return !"Parallel".equals(set.getSpec().getPodManagementPolicy());
    }

    static boolean updatesOnDelete(StatefulSet set) {
        return set.getSpec().getUpdateStrategy() != null
                && "OnDelete".equals(set.getSpec().getUpdateStrategy().getType());
    }

    StatefulSet set() {
        return set;
    }

    boolean ordered() {
        return ordered(set);
    }

    long start() {
        return start(set);
    }

    /** The ordinal after the last wanted one. */
    long end() {
        return start() + replicas(set);
    }

    Optional<Pod> pod(long ordinal) {
        return Optional.ofNullable(pods.get(ordinal));
    }

    SortedSet<Long> stepOrdinals() {
        return stepOrdinals(set, pods.keySet());
    }

    /** The wanted pods from an ordinal on, highest first. */
    Collection<Pod> wantedFrom(long ordinal) {
        return pods.subMap(Math.min(ordinal, end()), true, end(), false).descendingMap().values();
    }

    /** Pods that the set no longer wants, highest ordinal first. */
    List<Pod> condemned() {
        return pods.descendingMap().entrySet().stream()
                .filter(entry -> entry.getKey() < start() || entry.getKey() >= end())
                .map(Map.Entry::getValue)
                .toList();
    }

    Optional<PersistentVolumeClaim> claim(String name) {
        return Optional.ofNullable(claims.get(name));
    }

    /** The first ordinal that updates reach. The partition counts from the start ordinal. */
    long updateStart() {
        return start() + rolling().map(one -> Counts.orZero(one.getPartition())).orElse(0);
    }

    /** How many pods may be unavailable in an update; empty if the set doesn't say. */
    Optional<Integer> maxUnavailable() {
        return rolling()
                .map(RollingUpdateStatefulSetStrategy::getMaxUnavailable)
                .map(value -> Math.max(1, Counts.ofTotal(value, replicas(set), false)));
    }

    /** What a pod made now gets. */
    Version versionFor(long ordinal) {
        return !updatesOnDelete(set) && ordinal < updateStart() ? current : update;
    }

    boolean upToDate(Pod pod) {
        return PodIdentity.revision(pod).equals(update.name());
    }

    /** Whether a pod serves, will go on serving, and has done so for as long as the set asks. */
    boolean available(Pod pod, Instant now) {
        return !PodStates.terminating(pod)
                && PodStates.serves(pod)
                && PodStates.available(pod, minReady(set), now);
    }

    private Optional<RollingUpdateStatefulSetStrategy> rolling() {
        return updatesOnDelete(set) || set.getSpec().getUpdateStrategy() == null
                ? Optional.empty()
                : Optional.ofNullable(set.getSpec().getUpdateStrategy().getRollingUpdate());
    }
}
