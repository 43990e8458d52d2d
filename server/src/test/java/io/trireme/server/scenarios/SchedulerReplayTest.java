package io.trireme.server.scenarios;

import io.trireme.api.NeedsRecordings;
import io.trireme.api.Recordings;

import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Replays the recorded histories of kube-scheduler against the API server and the scheduler, which
 * runs with its bootstrap roles. The scenarios of a file share a cluster, as they did when
 * recorded.
 */
final class SchedulerReplayTest {
    @TempDir static Path pki;

    @NeedsRecordings
    @TestFactory
    Stream<DynamicTest> failedScheduling() throws IOException {
        return replay("failed-scheduling.txt");
    }

    @NeedsRecordings
    @TestFactory
    Stream<DynamicTest> priorityAndPreemption() throws IOException {
        return replay("priority-and-preemption.txt");
    }

    @NeedsRecordings
    @TestFactory
    Stream<DynamicTest> bindings() throws IOException {
        return replay("scheduled.txt");
    }

    private static Stream<DynamicTest> replay(String file) throws IOException {
        var scenarios = RecordedScenario.read(Recordings.require("scheduler/" + file));
        var cluster = ScenarioCluster.withSchedulerOnly(pki);
        return scenarios.stream()
                .map(one ->
                        DynamicTest.dynamicTest(
                                one.id() + " " + one.title(),
                                new SchedulerReplay(one, cluster)::run))
                .onClose(cluster::close);
    }
}
