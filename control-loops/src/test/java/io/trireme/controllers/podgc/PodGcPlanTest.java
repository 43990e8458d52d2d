package io.trireme.controllers.podgc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.trireme.controllers.Words;
import io.trireme.controllers.podgc.PodGcPlan.Reason;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

class PodGcPlanTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final PodGcConfig CONFIG =
            new PodGcConfig(Duration.ofSeconds(5), Duration.ofSeconds(15), 3);

    @ParameterizedTest(name = "{0}")
    @CsvFileSource(resources = "plan.txt", delimiter = '|')
    void podsAreRemoved(String name, String pods, String node, String removed) {
        var plan = plan(pods(pods), Map.of("n1", node(Words.of(node))), Map.of(), NOW);

        assertEquals(
                removed,
                Words.cell(
                        " ",
                        plan.remove().entrySet().stream()
                                .map(one ->
                                        one.getKey().getMetadata().getName()
                                                + "="
                                                + one.getValue())),
                name);
    }

    @Test
    void podOfAMissingNodeGoesAfterTheQuarantine() {
        Pod lost = pod(Words.of("lost on=ghost"));

        var first = plan(List.of(lost), Map.of(), Map.of(), NOW);
        assertEquals(Map.of(), first.remove());
        var early = plan(List.of(lost), Map.of(), first.missingSince(), NOW.plusSeconds(14));
        assertEquals(Map.of(), early.remove());
        var late = plan(List.of(lost), Map.of(), early.missingSince(), NOW.plusSeconds(15));
        assertEquals(Map.of(lost, Reason.ORPHANED), late.remove());
    }

    @Test
    void fencedPodOfAMissingNodeStaysUntilItsLongestDeadlineHasPassed() {
        Pod lost = pod(Words.of("lost on=ghost"));
        lost.getMetadata().setAnnotations(Map.of("trireme.io/failover", "fenced"));
        var missing = Map.of("ghost", NOW);

        assertEquals(
                Map.of(), plan(List.of(lost), Map.of(), missing, NOW.plusSeconds(97)).remove());
        assertEquals(
                Map.of(lost, Reason.ORPHANED),
                plan(List.of(lost), Map.of(), missing, NOW.plusSeconds(100)).remove());
    }

    @Test
    void nodeThatCameBackStartsItsQuarantineAnew() {
        Pod pod = pod(Words.of("p"));
        var missing = plan(List.of(pod), Map.of(), Map.of(), NOW);

        var back =
                plan(
                        List.of(pod),
                        Map.of("n1", node(Words.of("ready"))),
                        missing.missingSince(),
                        NOW.plusSeconds(10));

        assertEquals(Map.of(), back.missingSince());
    }

    private static PodGcPlan plan(
            List<Pod> pods, Map<String, Node> nodes, Map<String, Instant> missing, Instant now) {
        return PodGcPlan.of(CONFIG, pods, nodes, new TreeMap<>(missing), now);
    }

    private static Node node(Words words) {
        var node = new NodeBuilder().withNewMetadata().withName("n1").endMetadata();
        if (words.has("out-of-service")) {
            node.withNewSpec()
                    .addNewTaint()
                    .withKey("node.kubernetes.io/out-of-service")
                    .withValue(words.has("ours") ? "trireme-fenced" : null)
                    .withEffect("NoExecute")
                    .endTaint()
                    .endSpec();
        }
        if (words.has("ready")) {
            node.withNewStatus()
                    .addNewCondition()
                    .withType("Ready")
                    .withStatus("True")
                    .endCondition()
                    .endStatus();
        }
        return node.build();
    }

    private static List<Pod> pods(String cell) {
        return Words.each(cell).stream().map(PodGcPlanTest::pod).toList();
    }

    private static Pod pod(Words words) {
        return new PodBuilder()
                .withNewMetadata()
                .withName(words.first())
                .withCreationTimestamp(NOW.plusSeconds(words.number("made", 0)).toString())
                .withDeletionTimestamp(words.has("going") ? NOW.toString() : null)
                .withDeletionGracePeriodSeconds(words.has("held") ? Long.valueOf(0) : null)
                .withFinalizers(words.has("held") ? List.of("example.com/hold") : List.of())
                .endMetadata()
                .withNewSpec()
                .withNodeName(words.has("unscheduled") ? null : words.find("on").orElse("n1"))
                .endSpec()
                .withNewStatus()
                .withPhase(
                        Stream.of("Pending", "Succeeded", "Failed")
                                .filter(words::has)
                                .findFirst()
                                .orElse("Running"))
                .withReason(words.has("Evicted") ? "Evicted" : null)
                .endStatus()
                .build();
    }
}
