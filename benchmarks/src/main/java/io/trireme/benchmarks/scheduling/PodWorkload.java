package io.trireme.benchmarks.scheduling;

import io.fabric8.kubernetes.api.model.LabelSelectorBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodAffinityTermBuilder;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraintBuilder;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;

/** The kinds of pods that are scheduled. Pods come in groups, like the replicas of Deployments. */
public enum PodWorkload {
    /** Requests only. */
    PLAIN,
    /** The pods of a group differ by at most one between zones. */
    SPREAD,
    /** The pods of a group need different nodes. */
    ANTI_AFFINITY;

    static final String ZONE = "topology.kubernetes.io/zone";
    static final String HOSTNAME = "kubernetes.io/hostname";
    static final String GROUP = "app";
    static final int ZONES = 10;

    String title() {
        return name().toLowerCase(Locale.ROOT);
    }

    public Pod pod(String namespace, String name, String group) {
        var sameGroup = new LabelSelectorBuilder().addToMatchLabels(GROUP, group).build();
        var spec =
                new PodSpecBuilder()
                        .addNewContainer()
                        .withName("main")
                        .withImage("example.test/main:1")
                        .withNewResources()
                        .addToRequests("cpu", new Quantity("100m"))
                        .addToRequests("memory", new Quantity("128Mi"))
                        .endResources()
                        .endContainer();
        PodSpecBuilder constrained =
                switch (this) {
                    case PLAIN -> spec;
                    case SPREAD ->
                            spec.addToTopologySpreadConstraints(
                                    new TopologySpreadConstraintBuilder()
                                            .withMaxSkew(1)
                                            .withTopologyKey(ZONE)
                                            .withWhenUnsatisfiable("DoNotSchedule")
                                            .withLabelSelector(sameGroup)
                                            .build());
                    case ANTI_AFFINITY ->
                            spec.withNewAffinity()
                                    .withNewPodAntiAffinity()
                                    .addToRequiredDuringSchedulingIgnoredDuringExecution(
                                            new PodAffinityTermBuilder()
                                                    .withTopologyKey(HOSTNAME)
                                                    .withLabelSelector(sameGroup)
                                                    .build())
                                    .endPodAntiAffinity()
                                    .endAffinity();
                };
        return new PodBuilder()
                .withNewMetadata()
                .withNamespace(namespace)
                .withName(name)
                .addToLabels(GROUP, group)
                .endMetadata()
                .withSpec(constrained.build())
                .build();
    }

    /**
     * Whether the placement of one group satisfies its constraint.
     *
     * @param nodes the number of each pod's node; a node's zone is its number modulo {@link #ZONES}
     */
    boolean isSatisfiedBy(List<Integer> nodes) {
        return switch (this) {
            case PLAIN -> true;
            case SPREAD -> {
                int[] pods = new int[ZONES];
                nodes.forEach(node -> pods[node % ZONES]++);
                var counts = Arrays.stream(pods).summaryStatistics();
                yield counts.getMax() - counts.getMin() <= 1;
            }
            case ANTI_AFFINITY -> new HashSet<>(nodes).size() == nodes.size();
        };
    }
}
