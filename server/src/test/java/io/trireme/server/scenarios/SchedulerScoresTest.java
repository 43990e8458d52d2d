package io.trireme.server.scenarios;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.trireme.api.NeedsRecordings;
import io.trireme.api.Recordings;
import io.trireme.api.pod.PodStates;
import io.trireme.client.ApiClient;
import io.trireme.client.ObjectKey;
import io.trireme.client.testing.FakeApiServer;
import io.trireme.election.ElectionConfig;
import io.trireme.scheduler.Scheduler;
import io.trireme.scheduler.SchedulerConfig;
import io.trireme.scheduler.framework.Evaluation;

import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Compares every plugin's score of every node with kube-scheduler's, and the choice among ties. */
final class SchedulerScoresTest {
    private static final Duration WAIT_MAX = Duration.ofSeconds(60);
    private static final Pattern TOTAL = Pattern.compile("\\w=(\\d+)");

    @NeedsRecordings
    @TestFactory
    Stream<DynamicTest> scoresAndTiesAreKubernetes() throws IOException {
        var seen = new HashSet<List<Long>>();
        List<String> ties = Files.readAllLines(Recordings.require("scheduler/ties.txt"));
        return Stream.concat(
                RecordedScores.read(Recordings.require("scheduler/scores.txt")).stream()
                        .map(one -> DynamicTest.dynamicTest(one.title(), () -> replay(one, seen))),
                Stream.of(DynamicTest.dynamicTest("ties", () -> assertReplayed(ties, seen))));
    }

    /** Any of the best nodes is right, so a tie is known by its totals alone. */
    private static void assertReplayed(List<String> ties, Set<List<Long>> seen) {
        List<String> rows = ties.stream().filter(line -> line.contains("->")).toList();
        assertFalse(rows.isEmpty());
        for (String row : rows) {
            var totals = TOTAL.matcher(row).results().map(one -> Long.valueOf(one.group(1)));
            assertTrue(seen.contains(totals.sorted().toList()), row);
        }
    }

    /**
     * @param seen receives the sorted totals of each decision
     */
    private static void replay(RecordedScores recorded, Set<List<Long>> seen)
            throws InterruptedException {
        try (var server = new FakeApiServer(InstantSource.system())) {
            recorded.objects().forEach(server::add);
            try (var scheduler = open(server)) {
                await().pollDelay(Duration.ZERO)
                        .pollInterval(Duration.ofMillis(10))
                        .atMost(WAIT_MAX)
                        .ignoreException(IllegalStateException.class)
                        .until(() -> !scheduler.evaluate(pod(recorded, 0)).nodes().isEmpty());
                for (int i = 1; i <= recorded.decisions(); i++) {
                    var nodes = scheduler.evaluate(pod(recorded, i)).nodes();
                    var totals =
                            nodes.stream().map(Evaluation.NodeResult::totalScore).sorted().toList();
                    seen.add(totals);
                    String chosen = schedule(server, pod(recorded, i));
                    assertTrue(
                            nodes.stream()
                                    .anyMatch(one ->
                                            one.node().name().equals(chosen)
                                                    && one.totalScore() == totals.getLast()),
                            chosen + " is not among the best");
                    if (i == recorded.decisions()) {
                        compare(recorded, nodes);
                    }
                }
            }
        }
    }

    /** A plugin that gives 0 is the same as one that skips the pod. */
    private static void compare(RecordedScores recorded, List<Evaluation.NodeResult> nodes) {
        // After ties, the nodes may have changed places.
        boolean named = recorded.decisions() == 1;
        assertEquals(
                recorded.scores().entrySet().stream()
                        .map(one -> line(named ? one.getKey() : "", one.getValue()))
                        .sorted()
                        .toList(),
                nodes.stream()
                        .map(one -> line(named ? one.node().name() : "", one.scores()))
                        .sorted()
                        .toList());
    }

    private static String line(String node, Map<String, Long> scores) {
        var positive = new TreeMap<>(scores);
        positive.values().removeIf(score -> score == 0);
        return node + positive;
    }

    private static Pod pod(RecordedScores recorded, int number) {
        return new PodBuilder(recorded.pod())
                .editMetadata()
                .withNamespace("default")
                .withName("p" + number)
                .endMetadata()
                .build();
    }

    private static String schedule(FakeApiServer server, Pod pod) {
        var key = ObjectKey.of(server.add(pod));
        var pods = new ApiClient(server).resource(Pod.class);
        return await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .atMost(WAIT_MAX)
                .until(() -> PodStates.node(pods.require(key)), node -> !node.isEmpty());
    }

    private static Scheduler open(FakeApiServer server) {
        return Scheduler.open(
                SchedulerConfig.of(ElectionConfig.of("kube-system", SchedulerConfig.LEASE, "s")),
                new ApiClient(server),
                InstantSource.system(),
                new SplittableRandom(1),
                new MetricRegistry());
    }
}
