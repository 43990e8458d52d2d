package io.trireme.server.scenarios;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trireme.api.NeedsRecordings;
import io.trireme.api.Recordings;
import io.trireme.apiserver.registry.ConformancePage;
import io.trireme.apiserver.registry.KnownDifferences;
import io.trireme.apiserver.registry.ReplayOutcome;
import io.trireme.apiserver.registry.Transcript;
import io.trireme.apiserver.registry.TranscriptReplay;
import io.trireme.config.pki.ClusterPki;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeSet;

/**
 * Replays the transcripts of an API server that has controllers beside it, as {@code
 * TranscriptReplayTest} does those of one without.
 */
final class ControllerTranscriptsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static final ConformancePage PAGE = new ConformancePage("ControllerTranscriptsTest");

    static final List<String> TOPICS = List.of("with-controllers", "workload-controllers");

    @TempDir static Path pki;

    @BeforeAll
    static void makeKeys() throws IOException {
        ClusterPki.openOrCreate(pki, Instant.now());
    }

    @NeedsRecordings
    @ParameterizedTest
    @FieldSource("TOPICS")
    void answersDifferForKnownReasonsOnly(String topic) throws Exception {
        var transcript = Recordings.require("transcripts/" + topic + ".txt");
        var disabled = new TreeSet<String>();
        if (topic.equals("with-controllers")) {
            // Deployments and ReplicaSets were made by hand there.
            disabled.add("deployment-controller");
            disabled.add("replicaset-controller");
        }
        var differences = KnownDifferences.read(topic);
        var outcomes = new LinkedHashMap<String, ReplayOutcome>();
        try (var cluster = ScenarioCluster.withoutNodes(pki, disabled)) {
            var replay = new TranscriptReplay(topic, cluster.server(), differences, PATIENCE);
            for (var exchange : Transcript.read(transcript).exchanges()) {
                outcomes.put(exchange.title(), replay.run(exchange));
            }
        }
        differences.judge(topic, outcomes);
    }

    @NeedsRecordings
    @Test
    void conformancePageTellsEveryDifference() throws IOException {
        assumeTrue(!KnownDifferences.REWRITE, "the page is written at the end");
        assertEquals(PAGE.expected(ConformancePage.transcripts(TOPICS)), PAGE.actual());
    }

    @AfterAll
    static void writeConformancePage() throws IOException {
        if (KnownDifferences.REWRITE && Recordings.arePresent()) {
            PAGE.write(ConformancePage.transcripts(TOPICS));
        }
    }
}
