package io.trireme.apiserver.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.apiserver.registry.ConversionDouble;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares {@code -Ddifferential.definitions} lives of a CustomResourceDefinition, from {@code
 * -Ddifferential.seed} on, with a kube-apiserver. The first {@code -Ddifferential.shrink} sequences
 * that differ are shrunk.
 */
@Tag("on-request")
@EnabledIfSystemProperty(
        named = "differential.apiserver",
        matches = ".+",
        disabledReason = "needs -Ddifferential.apiserver=PATH of a kube-apiserver")
class DefinitionSequencesIT {
    /** kube-apiserver waits for seconds after it installs or changes a definition. */
    private static final int SEQUENCES_AT_ONCE = 16;

    private static final JsonNode ACCEPTED =
            Resources.yaml("accepted.yaml").path("definitionDivergences");

    private final AtomicInteger groups = new AtomicInteger();
    private final AtomicInteger shrinksLeft =
            new AtomicInteger(Integer.getInteger("differential.shrink", 5));
    private Server reference;
    private Server own;
    private String webhook;

    /**
     * The steps up to the first on which the servers differ.
     *
     * @param lines those that only Kubernetes has after "- ", and those that it lacks after "+ "
     */
    private record Difference(List<DefinitionStep> steps, List<String> lines) {
        Optional<String> findReason() {
            return ACCEPTED.valueStream()
                    .filter(entry -> Findings.finds(entry, "step", steps.getLast().toString()))
                    .filter(entry -> Findings.finds(entry, "definition", definition()))
                    .filter(entry -> Findings.finds(entry, "history", steps.toString()))
                    .filter(entry -> Findings.finds(entry, "difference", String.join("\n", lines)))
                    .map(entry -> entry.get("reason").asString())
                    .findFirst();
        }

        private String definition() {
            return steps.reversed().stream()
                    .filter(step -> step.action() == DefinitionStep.Action.DEFINE)
                    .findFirst()
                    .map(DefinitionStep::toString)
                    .orElse("");
        }

        @Override
        public String toString() {
            return Stream.concat(steps.stream(), lines.stream())
                    .map(line -> "\n    " + line)
                    .collect(Collectors.joining());
        }
    }

    @Test
    void changesOfADefinitionLeaveTheSameObjectsAndEvents(
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
        int first = Integer.getInteger("differential.seed", 0);
        int count = Integer.getInteger("differential.definitions", 200);
        var seeds = new ArrayList<Callable<String>>();
        for (int i = 0; i < count; i++) {
            int seed = first + i;
            seeds.add(() -> judge(seed));
        }
        Map<String, Integer> counts = new TreeMap<>();
        try (var conversion = new ConversionDouble(DefinitionRun::convert);
                var kubernetes = new KubeApiServer(directory);
                var trireme = new TriremeServer();
                var threads =
                        Executors.newFixedThreadPool(
                                SEQUENCES_AT_ONCE, Thread.ofVirtual().factory())) {
            kubernetes.start(Path.of(System.getProperty("differential.apiserver")));
            assertTrue(kubernetes.minorVersion() >= 34, "kube-apiserver 1.34 or later is needed");
            reference = kubernetes;
            own = trireme;
            webhook = conversion.byUrl();
            for (var result : threads.invokeAll(seeds)) {
                counts.merge(result.get(), 1, Integer::sum);
            }
        }
        counts.forEach(
                (result, number) -> System.out.printf("%6d definitions: %s%n", number, result));
        assertEquals(
                0, counts.getOrDefault("Unexplained.", 0), "sequences differ; the output has them");
    }

    private String judge(int seed) throws Exception {
        var difference = compare(DefinitionSequenceGenerator.generate(seed));
        if (difference.isEmpty()) {
            return "Equal.";
        }
        var reason = difference.get().findReason();
        if (reason.isEmpty()) {
            boolean shrinks = shrinksLeft.getAndDecrement() > 0;
            System.out.println(
                    "seed " + seed + (shrinks ? shrink(difference.get()) : difference.get()));
        }
        return reason.orElse("Unexplained.");
    }

    /**
     * Leaves out each field and each step in turn, as long as an unexplained difference remains.
     */
    private Difference shrink(Difference found) throws Exception {
        Difference smallest = found;
        for (int i = found.steps.size() - 2; i >= 0; i--) {
            if (i < smallest.steps.size() - 1) {
                var fewer = new ArrayList<>(smallest.steps);
                fewer.remove(i);
                smallest = findUnexplained(fewer).orElse(smallest);
            }
        }
        for (String field : DefinitionSequenceGenerator.FIELDS) {
            var smaller = smallest.steps.stream().map(step -> step.without(field)).toList();
            if (!smaller.equals(smallest.steps)) {
                smallest = findUnexplained(smaller).orElse(smallest);
            }
        }
        return smallest;
    }

    private Optional<Difference> findUnexplained(List<DefinitionStep> steps) throws Exception {
        return compare(steps).filter(difference -> difference.findReason().isEmpty());
    }

    private Optional<Difference> compare(List<DefinitionStep> steps) throws Exception {
        String group = "g" + groups.incrementAndGet() + ".example.org";
        var expected = new DefinitionRun(reference, group, webhook);
        var actual = new DefinitionRun(own, group, webhook);
        try {
            for (int i = 0; i < steps.size(); i++) {
                var missing = expected.run(steps.get(i));
                var surplus = actual.run(steps.get(i));
                surplus.removeIf(missing::remove);
                var lines =
                        Stream.concat(
                                        missing.stream().map("- "::concat),
                                        surplus.stream().map("+ "::concat))
                                .toList();
                if (!lines.isEmpty()) {
                    return Optional.of(new Difference(steps.subList(0, i + 1), lines));
                }
            }
            return Optional.empty();
        } finally {
            expected.uninstall();
            actual.uninstall();
        }
    }
}
