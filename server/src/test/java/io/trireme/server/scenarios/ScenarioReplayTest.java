package io.trireme.server.scenarios;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trireme.api.NeedsRecordings;
import io.trireme.api.Recordings;
import io.trireme.apiserver.registry.ConformancePage;
import io.trireme.apiserver.registry.KnownDifferences;
import io.trireme.apiserver.registry.ReplayOutcome;
import io.trireme.config.pki.ClusterPki;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

/**
 * Replays what the real controllers did in recorded scenarios, each in a cluster of its own. What
 * differs is listed with its reason in {@code known-differences/}. {@code -Dscenarios=} chooses
 * {@code all} (the profile {@code scenarios} does), files or single ones: {@code job,deployment#3};
 * {@code -Dgolden.rewrite} with all of a file takes out of its list what became equal, adds what
 * differs anew and writes docs/development/recorded-responses.md.
 */
final class ScenarioReplayTest {
    private static final ConformancePage PAGE = new ConformancePage("ScenarioReplayTest");

    /** Short ones of most controllers. They can share a cluster, and none stops a node. */
    private static final String QUICK =
            "daemonset#3,deployment#1,endpoints#2,garbage-collector#2,garbage-collector#4,job#1,job#4,"
                    + "job#8,namespace#2,replicationcontroller#1,serviceaccount-token-rootca#1";

    private static final String CHOSEN = System.getProperty("scenarios", QUICK);

    /** They start in the middle. */
    private static final String WITHOUT_CONTROLLERS = "podgc#2";

    /** Clusters at the same time; most of the time each waits. */
    private static final int CLUSTERS_MAX = Integer.getInteger("scenarios.clusters", 8);

    /** By file, then as the lists name them. */
    private static final SortedMap<String, SortedMap<String, ReplayOutcome>> OUTCOMES =
            new TreeMap<>();

    @TempDir static Path pki;

    @BeforeAll
    static void makeKeys() throws IOException {
        ClusterPki.openOrCreate(pki, Instant.now());
    }

    @NeedsRecordings
    @TestFactory
    Stream<DynamicTest> controllersDoWhatKubernetesDoes() throws IOException, InterruptedException {
        var chosen = recorded().stream().filter(ScenarioReplayTest::isChosen).toList();
        if (!CHOSEN.equals(QUICK)) {
            var clusters = new Semaphore(CLUSTERS_MAX);
            return tests(chosen, scenario -> replay(scenario, clusters));
        }
        try (var cluster = ScenarioCluster.open(pki, true, ScenarioCluster.LONG_GRACE)) {
            return tests(chosen, scenario -> replay(scenario, cluster));
        }
    }

    @FunctionalInterface
    private interface Replay {
        SortedMap<String, ReplayOutcome> run(RecordedScenario scenario)
                throws IOException, InterruptedException;
    }

    /** Replays all at once; the tests tell what came of it. */
    private static Stream<DynamicTest> tests(List<RecordedScenario> scenarios, Replay replay) {
        var tests = new ArrayList<DynamicTest>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var scenario : scenarios) {
                var outcomes = threads.submit(() -> replay.run(scenario));
                tests.add(
                        DynamicTest.dynamicTest(
                                scenario.id() + " " + scenario.title(),
                                () -> judge(scenario, outcomes)));
            }
        }
        return tests.stream();
    }

    private static List<RecordedScenario> recorded() throws IOException {
        var scenarios = new ArrayList<RecordedScenario>();
        try (var files = Files.list(Recordings.require("controllers"))) {
            for (var file :
                    files.filter(one -> one.toString().endsWith(".txt")).sorted().toList()) {
                scenarios.addAll(RecordedScenario.read(file));
            }
        }
        return scenarios;
    }

    private static boolean isChosen(RecordedScenario scenario) {
        return Stream.of(CHOSEN.split(",", -1))
                .anyMatch(one ->
                        one.equals("all")
                                || one.equals(scenario.file())
                                || one.equals(scenario.id()));
    }

    private static SortedMap<String, ReplayOutcome> replay(
            RecordedScenario scenario, Semaphore clusters)
            throws IOException, InterruptedException {
        boolean controlled = !scenario.id().equals(WITHOUT_CONTROLLERS);
        var grace =
                scenario.stopsANode() ? ScenarioCluster.RECORDED_GRACE : ScenarioCluster.LONG_GRACE;
        clusters.acquire();
        try (var cluster = ScenarioCluster.open(pki, controlled, grace)) {
            return replay(scenario, cluster);
        } finally {
            clusters.release();
        }
    }

    private static SortedMap<String, ReplayOutcome> replay(
            RecordedScenario scenario, ScenarioCluster cluster)
            throws IOException, InterruptedException {
        var known = known(scenario);
        return new ScenarioReplay(scenario, cluster)
                .run(outcomes -> known.complaints(numbered(scenario, outcomes)).isEmpty());
    }

    private static KnownDifferences known(RecordedScenario scenario) throws IOException {
        return KnownDifferences.read(scenario.file()).beginningWith(scenario.number() + "/");
    }

    /** As the lists name them: {@code 3/Deployment/web}. */
    private static SortedMap<String, ReplayOutcome> numbered(
            RecordedScenario scenario, SortedMap<String, ReplayOutcome> outcomes) {
        var numbered = new TreeMap<String, ReplayOutcome>();
        outcomes.forEach((name, one) -> numbered.put(scenario.number() + "/" + name, one));
        return numbered;
    }

    private static void judge(
            RecordedScenario scenario, Future<SortedMap<String, ReplayOutcome>> replayed)
            throws InterruptedException, ExecutionException, IOException {
        var outcomes = numbered(scenario, replayed.get());
        OUTCOMES.computeIfAbsent(scenario.file(), _ -> new TreeMap<>()).putAll(outcomes);
        if (!KnownDifferences.REWRITE) {
            known(scenario).judge(scenario.id(), outcomes);
        }
    }

    @NeedsRecordings
    @Test
    void conformancePageTellsEveryDifference() throws IOException {
        assumeTrue(!KnownDifferences.REWRITE, "the page is written at the end");
        assertEquals(PAGE.expected(topics()), PAGE.actual());
    }

    /** Prints the share of each controller. */
    @AfterAll
    static void finish() throws IOException {
        for (var file : OUTCOMES.entrySet()) {
            long equal =
                    file.getValue().values().stream()
                            .filter(ReplayOutcome.Equal.class::isInstance)
                            .count();
            System.out.println(file.getKey() + ": " + equal + " of " + file.getValue().size());
            if (KnownDifferences.REWRITE) {
                KnownDifferences.read(file.getKey()).rewrite(file.getValue());
            }
        }
        if (KnownDifferences.REWRITE && Recordings.arePresent()) {
            PAGE.write(topics());
        }
    }

    private static List<ConformancePage.Topic> topics() throws IOException {
        var topics = new TreeMap<String, SortedMap<String, String>>();
        for (var scenario : recorded()) {
            var things = topics.computeIfAbsent(scenario.file(), _ -> new TreeMap<>());
            for (String name : RecordedFacts.of(scenario).names()) {
                things.put(scenario.number() + "/" + name, scenario.number() + " `" + name + "`");
            }
            // What came besides, too.
            for (var difference : known(scenario).all()) {
                difference.numbers().forEach(name -> things.putIfAbsent(name, "`" + name + "`"));
            }
        }
        return topics.entrySet().stream()
                .map(one -> new ConformancePage.Topic(one.getKey(), one.getValue()))
                .toList();
    }
}
