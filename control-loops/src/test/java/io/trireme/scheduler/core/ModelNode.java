package io.trireme.scheduler.core;

import io.fabric8.kubernetes.api.model.ContainerImage;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Taint;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * A node of the naive model. An empty string stands for an absent label or taint.
 *
 * @param taint the effect of its one taint
 */
record ModelNode(
        String name,
        String zone,
        String tier,
        int cpu,
        int memory,
        int podsMax,
        String taint,
        boolean cordoned,
        boolean hasImage) {
    static final String HOST = "kubernetes.io/hostname";
    static final String ZONE = "topology.kubernetes.io/zone";
    static final long IMAGE_BYTES = 800L << 20;

    static ModelNode random(String name, RandomGenerator random) {
        return new ModelNode(
                name,
                ModelPod.pick(random, "a", "a", "b", "b", "c", ""),
                ModelPod.pick(random, "gold", "silver", ""),
                2 + random.nextInt(6),
                2 + random.nextInt(6),
                2 + random.nextInt(6),
                ModelPod.pick(random, "", "", "", "", "NoSchedule", "PreferNoSchedule"),
                random.nextInt(10) == 0,
                random.nextBoolean());
    }

    /**
     * This node with one property changed, so that a hint for another cannot hide a missing one.
     */
    ModelNode mutated(RandomGenerator random) {
        ModelNode other = random(name, random);
        int part = random.nextInt(6);
        ModelNode sized = part == 2 ? other : this;
        return new ModelNode(
                name,
                part == 0 ? other.zone : zone,
                part == 1 ? other.tier : tier,
                sized.cpu,
                sized.memory,
                sized.podsMax,
                part == 3 ? other.taint : taint,
                part == 4 ? other.cordoned : cordoned,
                part == 5 ? other.hasImage : hasImage);
    }

    String domain(String key) {
        return key.equals(HOST) ? name : zone;
    }

    Node toApi() {
        var labels = new HashMap<>(Map.of(HOST, name, ZONE, zone, "tier", tier));
        labels.values().removeIf(String::isEmpty);
        return new NodeBuilder()
                .withNewMetadata()
                .withName(name)
                .withLabels(labels)
                .endMetadata()
                .withNewSpec()
                .withUnschedulable(cordoned)
                .withTaints(taint.isEmpty() ? List.of() : List.of(new Taint(taint, "k", null, "")))
                .endSpec()
                .withNewStatus()
                .withAllocatable(
                        Map.of(
                                "cpu",
                                new Quantity("" + cpu),
                                "memory",
                                new Quantity(memory + "Gi"),
                                "pods",
                                new Quantity("" + podsMax)))
                .withImages(
                        hasImage
                                ? List.of(new ContainerImage(List.of("big:latest"), IMAGE_BYTES))
                                : List.of())
                .endStatus()
                .build();
    }
}
