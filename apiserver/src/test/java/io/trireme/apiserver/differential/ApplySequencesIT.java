package io.trireme.apiserver.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Compares {@code -Ddifferential.sequences} sequences, from {@code -Ddifferential.seed} on, with a
 * kube-apiserver. {@code -Dgolden.rewrite} records the {@link Digests} instead.
 */
@Tag("on-request")
@EnabledIfSystemProperty(
        named = "differential.apiserver",
        matches = ".+",
        disabledReason = "needs -Ddifferential.apiserver=PATH of a kube-apiserver")
class ApplySequencesIT {
    private static final boolean RECORD = System.getProperty("golden.rewrite") != null;

    private final List<String> digests = new ArrayList<>();
    private final List<String> differing = new ArrayList<>();
    private final Map<String, Integer> counts = new TreeMap<>();

    @Test
    void sequencesLeaveTheSameObjectsAndOwners(
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
        int first = RECORD ? 0 : Integer.getInteger("differential.seed", 0);
        int count =
                RECORD
                        ? Digests.SEQUENCE_COUNT
                        : Integer.getInteger("differential.sequences", 1_000);
        try (var kubernetes = new KubeApiServer(directory);
                var trireme = new TriremeServer()) {
            kubernetes.start(Path.of(System.getProperty("differential.apiserver")));
            assertTrue(kubernetes.minorVersion() >= 34, "kube-apiserver 1.34 or later is needed");
            Sequence.prepare(kubernetes);
            Sequence.prepare(trireme);
            for (int seed = first; seed < first + count; seed++) {
                var sequence = SequenceGenerator.generate(seed);
                compare(seed, sequence.run(kubernetes), sequence.run(trireme));
            }
        }
        if (RECORD) {
            Digests.write(Digests.SEQUENCES, digests);
        }
        counts.forEach(
                (result, number) -> System.out.printf("%6d sequences: %s%n", number, result));
        assertEquals(
                "", String.join("\n", differing), differing.size() + " of " + count + " differ");
    }

    private void compare(int seed, List<StepResult> reference, List<StepResult> own) {
        var divergence = Divergence.find(reference, own);
        var reason = divergence.flatMap(Divergence::findReason);
        counts.merge(
                reason.orElse(divergence.isEmpty() ? "Equal." : "Unexplained."), 1, Integer::sum);
        if (divergence.isPresent() && reason.isEmpty()) {
            differing.add("seed " + seed + ", " + divergence.get());
        }
        if (RECORD) {
            int compared = reason.isPresent() ? divergence.get().index() : reference.size();
            for (int i = 0; i < reference.size(); i++) {
                digests.add(
                        i < compared ? Digests.of(reference.get(i).findings()) : Digests.SKIPPED);
            }
        }
    }
}
