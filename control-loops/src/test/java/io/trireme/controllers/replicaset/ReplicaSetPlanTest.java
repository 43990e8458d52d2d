package io.trireme.controllers.replicaset;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.ContainerStatusBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetBuilder;
import io.trireme.controllers.Words;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** ReplicationControllers are planned by the same code. */
class ReplicaSetPlanTest {
    private static final Instant NOW = Instant.parse("2026-01-01T01:00:00Z");

    @ParameterizedTest(name = "{0}")
    @CsvFileSource(resources = "plan.txt", delimiter = '|')
    void podsAreCreatedAndDeleted(String name, String set, String pods, int create, String delete) {
        var plan = ReplicaSetPlan.of(set(set), pods(pods), pods(pods), NOW);

        assertEquals(create, plan.create(), name);
        assertEquals(
                delete,
                Words.cell(" ", plan.delete().stream().map(pod -> pod.getMetadata().getName())),
                name);
    }

    @ParameterizedTest(name = "{0}")
    @CsvFileSource(resources = "status.txt", delimiter = '|')
    void podsAreCounted(String name, String set, String pods, String counts, Long lookAgain) {
        var plan = ReplicaSetStatusPlan.of(set(set), pods(pods), Optional.empty(), 0, NOW);

        var status = plan.status();
        assertEquals(
                counts,
                "%s %s %s %s %s"
                        .formatted(
                                status.getReplicas(),
                                status.getFullyLabeledReplicas(),
                                status.getReadyReplicas(),
                                status.getAvailableReplicas(),
                                status.getTerminatingReplicas()),
                name);
        assertEquals(Optional.ofNullable(lookAgain).map(Duration::ofSeconds), plan.lookAgain());
    }

    @ParameterizedTest(name = "{1}")
    @CsvSource({"-2, FailedCreate", "2, FailedDelete"})
    void failureShowsAndGoesAgain(int difference, String reason) {
        String message = "pods \"rs-x\" is forbidden: exceeded quota";
        var failed =
                ReplicaSetStatusPlan.of(set("2"), List.of(), Optional.of(message), difference, NOW)
                        .status();
        var condition = failed.getConditions().getFirst();
        assertEquals("ReplicaFailure", condition.getType());
        assertEquals(reason, condition.getReason());
        assertEquals(message, condition.getMessage());

        ReplicaSet written = new ReplicaSetBuilder(set("2")).withStatus(failed).build();
        var well = ReplicaSetStatusPlan.of(written, List.of(), Optional.empty(), 0, NOW);
        assertEquals(List.of(), well.status().getConditions());
    }

    private static ReplicaSet set(String cell) {
        Words words = Words.of(cell);
        return new ReplicaSetBuilder()
                .withNewMetadata()
                .withName("rs")
                .withNamespace("shop")
                .withUid("u1")
                .withGeneration(1L)
                .withDeletionTimestamp(words.has("going") ? time("59:50") : null)
                .endMetadata()
                .withNewSpec()
                .withReplicas(Integer.valueOf(words.first()))
                .withMinReadySeconds(words.number("min-ready", 0))
                .withNewSelector()
                .addToMatchLabels("app", "rs")
                .endSelector()
                .withNewTemplate()
                .withNewMetadata()
                .addToLabels("app", "rs")
                .endMetadata()
                .withNewSpec()
                .endSpec()
                .endTemplate()
                .endSpec()
                .build();
    }

    private static List<Pod> pods(String cell) {
        return Words.each(cell).stream()
                .flatMap(words ->
                        IntStream.range(0, words.number("times", 1))
                                .mapToObj(i -> pod(words.first() + (i == 0 ? "" : "-" + i), words)))
                .toList();
    }

    private static Pod pod(String name, Words words) {
        var pod =
                new PodBuilder()
                        .withNewMetadata()
                        .withName(name)
                        .withUid(name)
                        .addToLabels("app", words.find("app").orElse("rs"))
                        .addToAnnotations(
                                words.find("cost")
                                        .map(cost ->
                                                Map.of(
                                                        "controller.kubernetes.io/pod-deletion-cost",
                                                        cost))
                                        .orElse(Map.of()))
                        .withCreationTimestamp(time(words.find("made").orElse("00:00")))
                        .withDeletionTimestamp(words.has("going") ? time("59:50") : null)
                        .endMetadata()
                        .withNewSpec()
                        .withNodeName(
                                words.has("unassigned") ? null : words.find("on").orElse("n1"))
                        .addNewInitContainer()
                        .withName("log")
                        .withRestartPolicy("Always")
                        .endInitContainer()
                        .addNewInitContainer()
                        .withName("once")
                        .endInitContainer()
                        .endSpec();
        return pod.withStatus(status(words)).build();
    }

    private static PodStatus status(Words words) {
        return new PodStatusBuilder()
                .withPhase(words.find("phase").orElse("Running"))
                .addNewCondition()
                .withType("Ready")
                .withStatus(words.find("phase").isPresent() ? "False" : "True")
                .withLastTransitionTime(time(words.find("ready").orElse("30:00")))
                .endCondition()
                .withContainerStatuses(restarts("c", words))
                .withInitContainerStatuses(restarts("log", words), restarts("once", words))
                .build();
    }

    private static ContainerStatus restarts(String container, Words words) {
        return new ContainerStatusBuilder()
                .withName(container)
                .withRestartCount(words.number("restarts-" + container, 0))
                .build();
    }

    private static String time(String minutesAndSeconds) {
        return "2026-01-01T00:" + minutesAndSeconds + "Z";
    }
}
