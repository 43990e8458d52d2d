package io.trireme.controllers.daemonset;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.DaemonSetBuilder;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

class DaemonPodsTest {
    @Test
    void podToleratesWhatADaemonHasToLiveWith() {
        DaemonSet set =
                new DaemonSetBuilder(DaemonSetCase.set(""))
                        .editSpec()
                        .editTemplate()
                        .editSpec()
                        .withHostNetwork(true)
                        .addNewToleration()
                        .withKey("mine")
                        .withOperator("Exists")
                        .endToleration()
                        .addNewToleration()
                        .withKey("node.kubernetes.io/not-ready")
                        .withOperator("Exists")
                        .withEffect("NoExecute")
                        .withTolerationSeconds(5L)
                        .endToleration()
                        .endSpec()
                        .endTemplate()
                        .endSpec()
                        .build();

        List<String> tolerations =
                DaemonPods.anywhere(set).getSpec().getTolerations().stream()
                        .peek(one -> assertEquals(null, one.getTolerationSeconds()))
                        .map(one -> one.getKey() + " " + one.getEffect())
                        .toList();

        assertEquals(
                List.of(
                        "mine null",
                        "node.kubernetes.io/not-ready NoExecute",
                        "node.kubernetes.io/unreachable NoExecute",
                        "node.kubernetes.io/disk-pressure NoSchedule",
                        "node.kubernetes.io/memory-pressure NoSchedule",
                        "node.kubernetes.io/pid-pressure NoSchedule",
                        "node.kubernetes.io/unschedulable NoSchedule",
                        "node.kubernetes.io/network-unavailable NoSchedule",
                        "trireme.io/sandbox-unavailable NoSchedule"),
                tolerations);
    }

    @Test
    void podAsksForItsNode() {
        DaemonSet set = DaemonSetCase.set("");

        Pod pod = DaemonPods.forNode(set, DaemonPods.anywhere(set), "h1", "a");

        var term =
                pod.getSpec()
                        .getAffinity()
                        .getNodeAffinity()
                        .getRequiredDuringSchedulingIgnoredDuringExecution()
                        .getNodeSelectorTerms()
                        .getFirst();
        assertEquals("metadata.name", term.getMatchFields().getFirst().getKey());
        assertEquals(Optional.of("a"), DaemonPods.node(pod));
        assertEquals("h1", pod.getMetadata().getLabels().get("controller-revision-hash"));
    }

    @Test
    void podOfTheSameGenerationIsUpToDateWhateverItsHash() {
        DaemonSet set =
                new DaemonSetBuilder(DaemonSetCase.set(""))
                        .editMetadata()
                        .addToAnnotations("deprecated.daemonset.template.generation", "3")
                        .endMetadata()
                        .build();
        Pod pod = DaemonPods.forNode(set, DaemonPods.anywhere(set), "h1", "a");

        assertTrue(DaemonPods.upToDate(set, "h2", pod));
        assertTrue(!DaemonPods.upToDate(DaemonSetCase.set(""), "h2", pod));
    }

    @Test
    void replacementOfFailingPodsSlowsDown() {
        var backoff = new FailureBackoff();
        Instant start = DaemonSetCase.NOW;
        assertEquals(Duration.ZERO, backoff.next("u", "a", start));
        assertEquals(Duration.ofSeconds(1), backoff.next("u", "a", start));
        assertEquals(Duration.ZERO, backoff.next("u", "b", start));
        assertEquals(Duration.ZERO, backoff.next("u", "a", start.plusSeconds(1)));
        assertEquals(Duration.ofSeconds(2), backoff.next("u", "a", start.plusSeconds(1)));
        assertEquals(Duration.ZERO, backoff.next("u", "a", start.plusSeconds(3600)));
        assertEquals(
                Duration.ofSeconds(1),
                backoff.next("u", "a", start.plusSeconds(3600)),
                "long ago is forgotten");
    }
}
