package io.trireme.controllers.namespace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.NamespaceCondition;
import io.trireme.controllers.Words;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

class SweepTest {
    private static final Instant DELETED = Instant.parse("2026-01-01T00:00:00Z");

    @Test
    void conditionsSayWhatHoldsTheNamespace() {
        var sweep =
                new Sweep(
                        List.of(),
                        new TreeMap<>(),
                        new TreeMap<>(Map.of("configmaps.", 1, "deployments.apps", 2)),
                        new TreeMap<>(Map.of("example.com/hold", 1)));

        List<NamespaceCondition> conditions = NamespaceConditions.after(List.of(), sweep, DELETED);

        assertEquals(
                List.of(
                        "False ResourcesDiscovered All resources successfully discovered",
                        "False ParsedGroupVersions All legacy kube types successfully parsed",
                        "False ContentDeleted All content successfully deleted, may be waiting on finalization",
                        "True SomeResourcesRemain Some resources are remaining: configmaps. has 1 resource instances, deployments.apps has 2 resource instances",
                        "True SomeFinalizersRemain Some content in the namespace has finalizers remaining: example.com/hold in 1 resource instances"),
                conditions.stream()
                        .map(one ->
                                one.getStatus() + " " + one.getReason() + " " + one.getMessage())
                        .toList());
        assertEquals(
                conditions, NamespaceConditions.after(conditions, sweep, DELETED.plusSeconds(9)));
    }

    @ParameterizedTest(name = "{0}")
    @CsvFileSource(resources = "sweeps.txt", delimiter = '|')
    void whatAPassFoundIsToldAndHoldsTheNamespace(
            String name, String found, String type, String told) {
        Words words = Words.of(found);
        var sweep =
                new Sweep(
                        values(words, "undiscovered"),
                        new TreeMap<>(),
                        new TreeMap<>(),
                        new TreeMap<>());
        values(words, "refused").forEach(one -> sweep.deletionFailures().put(one, one + ": no"));
        values(words, "left").forEach(one -> Sweep.count(sweep.remaining(), one, 1));

        Stream<String> holding =
                NamespaceConditions.after(List.of(), sweep, DELETED).stream()
                        .filter(one -> one.getStatus().equals("True"))
                        .map(one ->
                                one.getType() + " " + one.getReason() + ": " + one.getMessage());

        assertEquals(type == null ? List.of() : List.of(type + " " + told), holding.toList(), name);
        assertEquals(type == null, sweep.clean(), name);
    }

    private static List<String> values(Words words, String key) {
        return words.find(key).map(text -> List.of(text.split(",", -1))).orElse(List.of());
    }

    @Test
    void failureThatIsOverIsTakenBackAndOnlyItsConditionHasANewTime() {
        Sweep failed = Sweep.undiscovered("the server is away");
        assertFalse(failed.clean());
        var before = NamespaceConditions.after(List.of(), failed, DELETED);
        var clean = new Sweep(List.of(), new TreeMap<>(), new TreeMap<>(), new TreeMap<>());

        var after = NamespaceConditions.after(before, clean, DELETED.plusSeconds(9));

        assertEquals("DiscoveryFailed", before.getFirst().getReason());
        assertEquals("ResourcesDiscovered", after.getFirst().getReason());
        assertEquals("2026-01-01T00:00:09Z", after.getFirst().getLastTransitionTime());
        assertEquals(before.subList(1, 5), after.subList(1, 5));
    }

    @Test
    void onlyALateCleanPassIsTheLast() {
        assertFalse(Sweep.late(DELETED, DELETED.plusMillis(1999)));
        assertTrue(Sweep.late(DELETED, DELETED.plusSeconds(2)));
    }
}
