package io.trireme.server.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.server.differential.Outcome.Agreed;
import io.trireme.server.differential.Outcome.Differed;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;

/**
 * Compares {@code -Ddifferential.sequences} sequences, from {@code -Ddifferential.seed} on, with
 * Kubernetes' controllers. The other properties are in {@code docs/development/comparisons.md}.
 */
@Tag("on-request")
@EnabledIfSystemProperty(
        named = "differential.apiserver",
        matches = ".+",
        disabledReason = "needs -Ddifferential.apiserver=PATH of a kube-apiserver")
class ControllerSequencesIT {
    /** New clusters after this many sequences limit the memory that their history takes. */
    private static final int BATCH = 500;

    private static final String KINDS = System.getProperty("differential.kinds", ".*");
    private static final int LANES = Integer.getInteger("differential.lanes", 64);
    private static final int SHRUNK_MAX = Integer.getInteger("differential.shrink", 3);
    private static final int REPEATS = Integer.getInteger("differential.repeats", 2);
    private static final Duration QUIET = Duration.ofMillis(400);
    private static final Duration QUIET_IN_REPEATS = Duration.ofMillis(1_200);

    private final Map<String, Integer> counts = new ConcurrentSkipListMap<>();
    private final List<String> failures = new ArrayList<>();

    @Test
    void controllersActLikeThoseOfKubernetes(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path root)
            throws Exception {
        int first = Integer.getInteger("differential.seed", 0);
        int end = first + Integer.getInteger("differential.sequences", 100);
        var program = Path.of(System.getProperty("differential.apiserver"));
        for (int from = first; from < end; from += BATCH) {
            try (var clusters = new Clusters()) {
                clusters.start(program, Files.createDirectory(root.resolve("from-" + from)));
                compare(clusters, IntStream.range(from, Math.min(from + BATCH, end)));
            }
        }
        counts.forEach((result, count) -> System.out.printf("%6d sequences: %s%n", count, result));
        assertEquals("", String.join("\n", failures), failures.size() + " sequences differ");
    }

    private void compare(Clusters clusters, IntStream seeds) throws Exception {
        var sequences =
                seeds.mapToObj(SequenceGenerator::generate)
                        .filter(one -> one.subject().name().matches(KINDS))
                        .toList();
        for (var outcome : inLanes(sequences, sequence -> confirm(clusters, sequence))) {
            switch (outcome) {
                case Agreed(var summary) -> counts.merge(summary, 1, Integer::sum);
                case Differed failure -> {
                    counts.merge("different", 1, Integer::sum);
                    boolean shrinks = failures.size() < SHRUNK_MAX;
                    failures.add((shrinks ? shrink(clusters, failure) : failure).toString());
                }
            }
        }
    }

    /**
     * Repeats a sequence that differed, more slowly. Controllers race with each other, so
     * Kubernetes does not always agree with itself.
     */
    private static Outcome confirm(Clusters clusters, Sequence sequence)
            throws InterruptedException {
        for (int run = 0; ; run++) {
            var outcome = clusters.compare(sequence, run == 0 ? QUIET : QUIET_IN_REPEATS);
            if (outcome instanceof Agreed(var summary)) {
                System.out.println("seed " + sequence.seed() + ": " + summary);
                return run == 0 ? outcome : new Agreed(summary + ", when repeated");
            }
            System.out.println("differed in run " + (run + 1) + ": " + outcome);
            if (run == REPEATS || (outcome instanceof Differed one && one.beyondBounds())) {
                return outcome;
            }
        }
    }

    /** Removes steps for as long as the rest still differs. */
    private static Differed shrink(Clusters clusters, Differed failure) throws Exception {
        var sequence = failure.sequence();
        int size = sequence.steps().size();
        var candidates = new ArrayList<Sequence>();
        for (int length = Math.max(1, size / 2); length > 0; length /= 2) {
            for (int from = 0; from + length < size; from += length) {
                candidates.add(sequence.without(from, from + length));
            }
        }
        var shortest = failure;
        for (var outcome : inLanes(candidates, one -> clusters.compare(one, QUIET_IN_REPEATS))) {
            if (outcome instanceof Differed shorter
                    && shorter.sequence().steps().size() < shortest.sequence().steps().size()) {
                shortest = shorter;
            }
        }
        return shortest.equals(failure) ? failure : shrink(clusters, shortest);
    }

    @FunctionalInterface
    private interface Run {
        Outcome of(Sequence sequence) throws InterruptedException;
    }

    private static List<Outcome> inLanes(List<Sequence> sequences, Run run)
            throws InterruptedException, ExecutionException {
        var tasks = sequences.stream().<Callable<Outcome>>map(one -> () -> run.of(one)).toList();
        var outcomes = new ArrayList<Outcome>();
        // In a saturated process, a virtual thread can wait so long that its nodes seem lost.
        try (var lanes = Executors.newFixedThreadPool(LANES)) {
            for (var result : lanes.invokeAll(tasks)) {
                outcomes.add(result.get());
            }
        }
        return outcomes;
    }
}
