package io.trireme.chaostests.controllers;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The rules of scheduling, for pods that request whole CPUs and may repel pods by label and
 * hostname: no node is overcommitted, no anti-affinity is broken, no victim is needless, and in the
 * end every pod that fits is bound.
 *
 * <p>Victims are counted against a budget. From the creation of a pod with a priority until no such
 * pod is pending, the victims may together request as much as those pods do. The budget is exact
 * for a full cluster in which each preemptor requests a multiple of a victim's CPUs.
 */
public final class SchedulingRules implements Rules {
    private final SortedMap<String, Integer> cpusByNode;
    private final SortedMap<String, Placement> pods = new TreeMap<>();
    private final List<String> violations = new ArrayList<>();
    private int victimBudgetCpus;
    private int victims;

    /**
     * @param node empty while the pod is pending
     * @param repels the label sets of the pods that it must not share a node with
     */
    private record Placement(
            String name,
            String node,
            int cpus,
            int priority,
            JsonNode labels,
            List<JsonNode> repels,
            boolean terminating,
            boolean preempted) {
        static Placement of(String name, JsonNode pod) {
            JsonNode spec = pod.path("spec");
            return new Placement(
                    name,
                    spec.path("nodeName").asString(""),
                    spec.path("containers")
                            .valueStream()
                            .mapToInt(one ->
                                    Integer.parseInt(
                                            one.at("/resources/requests/cpu").asString("0")))
                            .sum(),
                    spec.path("priority").asInt(0),
                    pod.at("/metadata/labels"),
                    spec.at(
                                    "/affinity/podAntiAffinity/requiredDuringSchedulingIgnoredDuringExecution")
                            .valueStream()
                            .map(term -> term.at("/labelSelector/matchLabels"))
                            .toList(),
                    pod.path("metadata").has("deletionTimestamp"),
                    pod.at("/status/conditions")
                            .valueStream()
                            .anyMatch(one ->
                                    one.path("reason")
                                            .asString("")
                                            .equals("PreemptionByScheduler")));
        }

        boolean pending() {
            return node.isEmpty() && !terminating;
        }

        boolean isVictim() {
            return preempted && terminating;
        }

        boolean conflictsWith(Placement other) {
            return repels(other) || other.repels(this);
        }

        private boolean repels(Placement other) {
            return repels.stream()
                    .anyMatch(selector ->
                            selector.propertyStream()
                                    .allMatch(label ->
                                            label.getValue()
                                                    .equals(other.labels.get(label.getKey()))));
        }
    }

    public SchedulingRules(Map<String, Integer> cpusByNode) {
        this.cpusByNode = new TreeMap<>(cpusByNode);
    }

    @Override
    public void check(ObjectChange change) {
        if (!change.is(ObjectId.PODS)) {
            return;
        }
        String name = change.id().name();
        Placement before = pods.remove(name);
        var after =
                change.object().filter(pod -> !isFinished(pod)).map(pod -> Placement.of(name, pod));
        if (after.isPresent()) {
            checkUpdate(change.revision(), before, after.get());
            pods.put(name, after.get());
        } else if (before != null && before.preempted() && !before.terminating()) {
            checkVictim(change.revision(), before);
        }
        if (pods.values().stream().noneMatch(pod -> pod.pending() && pod.priority() > 0)) {
            victimBudgetCpus = 0;
        }
    }

    private static boolean isFinished(JsonNode pod) {
        return List.of("Succeeded", "Failed").contains(pod.at("/status/phase").asString(""));
    }

    private void checkUpdate(long revision, Placement before, Placement pod) {
        if (before == null && pod.pending() && pod.priority() > 0) {
            victimBudgetCpus += pod.cpus();
        }
        if (!pod.node().isEmpty() && (before == null || before.node().isEmpty())) {
            findObstacle(pod, pod.node())
                    .ifPresent(obstacle ->
                            violations.add(
                                    "revision %d: %s was bound to %s, %s"
                                            .formatted(
                                                    revision, pod.name(), pod.node(), obstacle)));
        }
        if (pod.isVictim() && (before == null || !before.isVictim())) {
            checkVictim(revision, pod);
        }
    }

    private void checkVictim(long revision, Placement victim) {
        victims++;
        victimBudgetCpus -= victim.cpus();
        boolean outranked =
                pods.values().stream()
                        .anyMatch(pod -> pod.pending() && pod.priority() > victim.priority());
        if (!outranked || victim.cpus() == 0 || victimBudgetCpus < 0) {
            violations.add(
                    "revision %d: %s was preempted needlessly: %s"
                            .formatted(
                                    revision,
                                    victim.name(),
                                    !outranked
                                            ? "no pod of higher priority was pending"
                                            : victim.cpus() == 0
                                                    ? "it frees nothing"
                                                    : "earlier victims had made enough space"));
        }
    }

    /** A terminating pod still occupies its node. */
    private Optional<String> findObstacle(Placement pod, String node) {
        var neighbours = pods.values().stream().filter(other -> other.node().equals(node)).toList();
        int requested = pod.cpus() + neighbours.stream().mapToInt(Placement::cpus).sum();
        int capacity = cpusByNode.getOrDefault(node, 0);
        if (requested > capacity) {
            return Optional.of(
                    "which overcommits it: %d of %d CPUs".formatted(requested, capacity));
        }
        return neighbours.stream()
                .filter(pod::conflictsWith)
                .findFirst()
                .map(other -> "which breaks the anti-affinity with " + other.name());
    }

    /** The number of pods that were preempted so far. */
    public int victims() {
        return victims;
    }

    @Override
    public List<String> violations() {
        var all = new ArrayList<>(violations);
        for (Placement pod : pods.values()) {
            if (pod.pending()) {
                cpusByNode.keySet().stream()
                        .filter(node -> findObstacle(pod, node).isEmpty())
                        .findFirst()
                        .ifPresent(node ->
                                all.add(
                                        pod.name()
                                                + " is pending in the end, but fits on "
                                                + node));
            }
        }
        return all;
    }
}
