package io.trireme.controllers.tainteviction;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.TaintBuilder;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.TolerationBuilder;
import io.trireme.controllers.Words;
import io.trireme.controllers.tainteviction.EvictionPlan.Leave;
import io.trireme.controllers.tainteviction.EvictionPlan.Stay;
import io.trireme.controllers.workload.ReconcileTime;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

import java.time.Instant;

class EvictionPlanTest {
    private static final Instant ADDED = Instant.parse("2026-01-01T00:00:00Z");
    private static final Instant SEEN = ADDED.plusSeconds(60);

    @ParameterizedTest(name = "{0}")
    @CsvFileSource(resources = "plan.txt", delimiter = '|')
    void podStaysAsLongAsItTolerates(
            String name, int made, String tolerations, String taints, Long leaves) {
        Pod pod =
                new PodBuilder()
                        .withNewMetadata()
                        .withName("p")
                        .withCreationTimestamp(ADDED.plusSeconds(made).toString())
                        .endMetadata()
                        .withNewSpec()
                        .withTolerations(
                                Words.each(tolerations).stream()
                                        .map(EvictionPlanTest::toleration)
                                        .toList())
                        .endSpec()
                        .build();

        var plan =
                EvictionPlan.of(
                        pod,
                        Words.each(taints).stream().map(EvictionPlanTest::taint).toList(),
                        SEEN,
                        ReconcileTime.at(SEEN));

        assertEquals(
                leaves == null ? new Stay() : new Leave(ADDED.plusSeconds(leaves)), plan, name);
    }

    private static Taint taint(Words words) {
        return new TaintBuilder()
                .withKey(words.first())
                .withValue("v")
                .withEffect(words.find("effect").orElse("NoExecute"))
                .withTimeAdded(words.has("timeless") ? null : ADDED.toString())
                .build();
    }

    private static Toleration toleration(Words words) {
        return new TolerationBuilder()
                .withKey(words.has("*") ? null : words.first())
                .withOperator(words.has("Exists") ? "Exists" : words.find("operator").orElse(null))
                .withValue(words.find("value").orElse(null))
                .withEffect(words.find("effect").orElse(null))
                .withTolerationSeconds(words.find("for").map(Long::valueOf).orElse(null))
                .build();
    }
}
