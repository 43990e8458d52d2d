package io.trireme.scheduler.core;

import io.trireme.scheduler.core.ModelPod.Spread;
import io.trireme.scheduler.core.ModelPod.Term;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** Kubernetes' filters and scores, recomputed from all nodes and pods for every question. */
final class NaiveModel {
    private record Placed(ModelPod pod, ModelNode node) {}

    final Map<String, ModelNode> nodes = new TreeMap<>();
    final Map<String, ModelPod> pods = new TreeMap<>();
    final Set<String> redNamespaces = new HashSet<>();

    private List<Placed> placed(Set<String> without) {
        return pods.values().stream()
                .filter(pod -> nodes.containsKey(pod.node) && !without.contains(pod.name))
                .map(pod -> new Placed(pod, nodes.get(pod.node)))
                .toList();
    }

    List<ModelNode> feasible(ModelPod pod) {
        return nodes.values().stream().filter(node -> fits(pod, node, Set.of())).toList();
    }

    /** Whether the pod fits if some pods are gone, with and without the nominated pods. */
    boolean fits(ModelPod pod, ModelNode node, Set<String> gone) {
        var withNominated = new ArrayList<>(placed(gone));
        pods.values().stream()
                .filter(other ->
                        other != pod
                                && other.nominated.equals(node.name())
                                && other.template.priority() >= pod.template.priority())
                .forEach(other -> withNominated.add(new Placed(other, node)));
        return fitsAmong(pod, node, placed(gone)) && fitsAmong(pod, node, withNominated);
    }

    private boolean fitsAmong(ModelPod pod, ModelNode node, List<Placed> placed) {
        List<ModelPod> local = on(node, placed);
        List<Spread> spreads = pod.template.spreads().stream().filter(Spread::hard).toList();
        return !node.cordoned()
                && tolerates(pod, node)
                && selects(pod, node)
                && local.size() < node.podsMax()
                && cpu(local) + pod.cpu <= node.cpu()
                && memory(local) + pod.template.memory() <= node.memory()
                && !(pod.template.hostPort()
                        && local.stream().anyMatch(other -> other.template.hostPort()))
                && spreads.stream()
                        .allMatch(spread -> keepsSkew(pod, node, spread, spreads, placed))
                && hasNeighbours(pod, node, placed)
                && placed.stream()
                        .noneMatch(other ->
                                repels(pod, other.pod, node, other.node)
                                        || repels(other.pod, pod, node, other.node));
    }

    private static List<ModelPod> on(ModelNode node, List<Placed> placed) {
        return placed.stream().filter(one -> one.node.equals(node)).map(Placed::pod).toList();
    }

    private static long cpu(List<ModelPod> pods) {
        return pods.stream().mapToLong(pod -> pod.cpu).sum();
    }

    private static long memory(List<ModelPod> pods) {
        return pods.stream().mapToLong(pod -> pod.template.memory()).sum();
    }

    private static boolean tolerates(ModelPod pod, ModelNode node) {
        return pod.template.tolerant() || !node.taint().equals("NoSchedule");
    }

    private static boolean selects(ModelPod pod, ModelNode node) {
        return pod.template.tier().isEmpty() || pod.template.tier().equals(node.tier());
    }

    private static boolean together(String key, ModelNode one, ModelNode other) {
        return !one.domain(key).isEmpty() && one.domain(key).equals(other.domain(key));
    }

    private static boolean labeled(ModelNode node, List<Spread> spreads) {
        return spreads.stream().noneMatch(spread -> node.domain(spread.key()).isEmpty());
    }

    private static boolean included(ModelPod pod, ModelNode node, Spread spread, List<Spread> all) {
        return labeled(node, all)
                && (!spread.honorsAffinity() || selects(pod, node))
                && (!spread.honorsTaints() || tolerates(pod, node));
    }

    private static long peers(
            ModelPod pod, ModelNode node, Spread spread, List<Spread> all, List<Placed> placed) {
        return placed.stream()
                .filter(other ->
                        included(pod, other.node, spread, all)
                                && together(spread.key(), node, other.node)
                                && other.pod.namespace.equals(pod.namespace)
                                && other.pod.app.equals(spread.app())
                                && !other.pod.terminating)
                .count();
    }

    private boolean keepsSkew(
            ModelPod pod, ModelNode node, Spread spread, List<Spread> all, List<Placed> placed) {
        var counts = new HashMap<String, Long>();
        nodes.values().stream()
                .filter(one -> included(pod, one, spread, all))
                .forEach(one ->
                        counts.put(one.domain(spread.key()), peers(pod, one, spread, all, placed)));
        long minimum = counts.size() < spread.minDomains() ? 0 : Collections.min(counts.values());
        return labeled(node, all)
                && peers(pod, node, spread, all, placed)
                                + (pod.app.equals(spread.app()) ? 1 : 0)
                                - minimum
                        <= spread.maxSkew();
    }

    private boolean matches(ModelPod owner, Term term, ModelPod target) {
        return target.app.equals(term.app())
                && switch (term.scope()) {
                    case "own" -> owner.namespace.equals(target.namespace);
                    case "all" -> true;
                    case "team" -> redNamespaces.contains(target.namespace);
                    default -> term.scope().equals(target.namespace);
                };
    }

    private boolean repels(ModelPod owner, ModelPod target, ModelNode one, ModelNode other) {
        return owner.template.terms().stream()
                .anyMatch(term ->
                        term.anti()
                                && term.weight() == 0
                                && matches(owner, term, target)
                                && together(term.key(), one, other));
    }

    private boolean hasNeighbours(ModelPod pod, ModelNode node, List<Placed> placed) {
        List<Term> terms =
                pod.template.terms().stream()
                        .filter(term -> !term.anti() && term.weight() == 0)
                        .toList();
        Predicate<ModelPod> wanted =
                other -> terms.stream().allMatch(term -> matches(pod, term, other));
        List<ModelNode> hosts =
                placed.stream().filter(other -> wanted.test(other.pod)).map(Placed::node).toList();
        boolean first =
                wanted.test(pod)
                        && terms.stream()
                                .allMatch(term ->
                                        hosts.stream()
                                                .allMatch(
                                                        host -> host.domain(term.key()).isEmpty()));
        return terms.stream()
                .allMatch(term ->
                        !node.domain(term.key()).isEmpty()
                                && (first
                                        || hosts.stream()
                                                .anyMatch(
                                                        host -> together(term.key(), node, host))));
    }

    /** The total score of each feasible node. */
    Map<String, Long> scores(ModelPod pod) {
        List<ModelNode> feasible = feasible(pod);
        List<Placed> placed = placed(Set.of());
        boolean anyGold = feasible.stream().anyMatch(node -> node.tier().equals("gold"));
        LongSummaryStatistics affinities =
                feasible.stream()
                        .mapToLong(node -> affinity(pod, node, placed))
                        .summaryStatistics();
        var totals = new TreeMap<String, Long>();
        for (ModelNode node : feasible) {
            long width = affinities.getMax() - affinities.getMin();
            long total =
                    node.taint().equals("PreferNoSchedule") && !pod.template.tolerant() ? 0 : 300;
            total += pod.template.prefersGold() && anyGold && node.tier().equals("gold") ? 200 : 0;
            total +=
                    width == 0
                            ? 0
                            : 2
                                    * (long)
                                            (100
                                                    * ((double)
                                                                    (affinity(pod, node, placed)
                                                                            - affinities.getMin())
                                                            / width));
            totals.put(
                    node.name(),
                    total
                            + resources(pod, node, on(node, placed))
                            + image(pod, node)
                            + 2 * spreadScore(pod, node, feasible, placed));
        }
        return totals;
    }

    private static long resources(ModelPod pod, ModelNode node, List<ModelPod> local) {
        long cpu = cpu(local) + pod.cpu;
        long memory = memory(local) + pod.template.memory();
        long free =
                ((node.cpu() - cpu) * 100 / node.cpu()
                                + (node.memory() - memory) * 100 / node.memory())
                        / 2;
        return free
                + 50
                + (50 + balance(node, cpu, memory) - balance(node, cpu(local), memory(local))) / 2;
    }

    private static long balance(ModelNode node, long cpu, long memory) {
        return (long)
                ((1 - Math.abs(((double) cpu / node.cpu() - (double) memory / node.memory()) / 2))
                        * 100);
    }

    private long image(ModelPod pod, ModelNode node) {
        if (!node.hasImage() || !pod.template.image().equals("big")) {
            return 0;
        }
        double share =
                (double) nodes.values().stream().filter(ModelNode::hasImage).count() / nodes.size();
        return Math.max(
                0, 100 * ((long) (ModelNode.IMAGE_BYTES * share) - (23L << 20)) / (977L << 20));
    }

    private long affinity(ModelPod pod, ModelNode node, List<Placed> placed) {
        long sum = 0;
        for (Placed other : placed) {
            for (Term term : pod.template.terms()) {
                if (matches(pod, term, other.pod) && together(term.key(), node, other.node)) {
                    sum += term.anti() ? -term.weight() : term.weight();
                }
            }
            for (Term term : other.pod.template.terms()) {
                if (matches(other.pod, term, pod) && together(term.key(), node, other.node)) {
                    sum += term.anti() ? -term.weight() : Math.max(1, term.weight());
                }
            }
        }
        return sum;
    }

    private static long spreadScore(
            ModelPod pod, ModelNode node, List<ModelNode> feasible, List<Placed> placed) {
        List<Spread> soft =
                pod.template.spreads().stream().filter(spread -> !spread.hard()).toList();
        if (soft.isEmpty() || !labeled(node, soft)) {
            return 0;
        }
        List<ModelNode> scored = feasible.stream().filter(one -> labeled(one, soft)).toList();
        ToLongFunction<ModelNode> crowding =
                one -> {
                    double sum = 0;
                    for (Spread spread : soft) {
                        long domains =
                                scored.stream()
                                        .map(any -> any.domain(spread.key()))
                                        .distinct()
                                        .count();
                        sum +=
                                peers(pod, one, spread, soft, placed) * Math.log(domains + 2.0)
                                        + (spread.maxSkew() - 1);
                    }
                    return Math.round(sum);
                };
        LongSummaryStatistics range = scored.stream().mapToLong(crowding).summaryStatistics();
        return range.getMax() == 0
                ? 100
                : 100
                        * (range.getMax() + range.getMin() - crowding.applyAsLong(node))
                        / range.getMax();
    }
}
