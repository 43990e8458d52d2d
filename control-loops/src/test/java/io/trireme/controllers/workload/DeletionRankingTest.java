package io.trireme.controllers.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;

import org.junit.jupiter.api.Test;

import java.util.List;

class DeletionRankingTest {
    @Test
    void jobKeepsThePodThatHasBeenReadyLongestWhateverItsCost() {
        Pod first = readyPod("a", "2026-01-01T00:00:01Z", "-5");
        Pod second = readyPod("b", "2026-01-01T00:00:02Z", "0");
        Pod third = readyPod("c", "2026-01-01T00:00:03Z", "5");

        assertEquals(
                List.of(third, second),
                DeletionRanking.chooseForJob(List.of(first, second, third), 2));
    }

    private static Pod readyPod(String name, String since, String cost) {
        return new PodBuilder()
                .withNewMetadata()
                .withName(name)
                .addToAnnotations("controller.kubernetes.io/pod-deletion-cost", cost)
                .endMetadata()
                .withNewSpec()
                .withNodeName("n1")
                .endSpec()
                .withNewStatus()
                .withPhase("Running")
                .addNewCondition()
                .withType("Ready")
                .withStatus("True")
                .withLastTransitionTime(since)
                .endCondition()
                .endStatus()
                .build();
    }
}
