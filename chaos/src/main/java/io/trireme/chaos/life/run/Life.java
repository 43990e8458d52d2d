package io.trireme.chaos.life.run;

import io.trireme.chaos.life.LifeCluster;
import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.plan.PairMatrix;
import io.trireme.chaos.life.plan.Plan;
import io.trireme.chaos.life.plan.PlanText;
import io.trireme.chaos.life.plan.Round;
import io.trireme.chaos.life.plan.StepType;
import io.trireme.chaos.life.plan.StepTypes;
import io.trireme.chaos.life.steps.LocalLifeCluster;
import io.trireme.chaos.report.LifeSummary;
import io.trireme.chaos.report.ScenarioResult;
import io.trireme.chaos.report.Verdict;
import io.trireme.chaos.run.Progress;
import io.trireme.chaos.targets.Cleanup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** One cluster from its start to its end. Every part ends with the checker's verdict. */
final class Life {
    private static final Duration WRITE_INTERVAL = Duration.ofMillis(300);
    private static final Duration READ_INTERVAL = Duration.ofMillis(600);
    private static final Duration STATUS_INTERVAL = Duration.ofSeconds(1);

    private final LifeCluster cluster;
    private final Journal journal;
    private final Ledger ledger;
    private final StatusObserver status;
    private final Credentials credentials;
    private final Drills drills;
    private final IdleLevels levels;
    private final Map<StepType, Step> steps = new LinkedHashMap<>();
    private final SortedMap<String, String> leftOut = new TreeMap<>();
    private final List<Round> rounds = new ArrayList<>();
    private final List<Moment> moments = new ArrayList<>();
    private final PairMatrix pairs = new PairMatrix();
    private final LifeCluster.Options options;

    private Life(
            LifeCluster cluster, LifeCluster.Options options, Journal journal, Cleanup cleanup) {
        this.cluster = cluster;
        this.options = options;
        this.journal = journal;
        ledger = new Ledger(journal);
        status = new StatusObserver(journal);
        credentials = new Credentials(cluster, journal);
        drills = new Drills(cluster, options.launcher(), journal, cleanup);
        levels = new IdleLevels(cluster, journal);
    }

    /** Starts a cluster that the cleanup deletes. */
    static Life start(
            LifeCluster.Options options, List<StepType> wanted, Progress progress, Cleanup cleanup)
            throws IOException, InterruptedException {
        LifeCluster cluster = LocalLifeCluster.start(options, cleanup);
        var life = new Life(cluster, options, new Journal(progress), cleanup);
        cluster.steps().stream()
                .filter(step -> wanted.contains(step.type()))
                .sorted(Comparator.comparingInt(step -> StepTypes.ALL.indexOf(step.type())))
                .forEach(life::register);
        return life;
    }

    /** Observes the cluster before its first round. */
    void observeStart() throws IOException, InterruptedException {
        status.awaitWhole(cluster.endpoints());
        try (var server = Connection.toFirst(cluster.endpoints())) {
            Eventually.run(() -> server.ensure("/api/v1/namespaces", "life"));
        }
        Eventually.run(levels::measureStart);
        takeMoment("the start");
    }

    private void register(Step step) {
        StepType type = step.type();
        Optional<String> needs =
                options.servers() < type.serversMin()
                        ? Optional.of(type.serversMin() + " servers")
                        : step.needs();
        if (needs.isPresent()) {
            leftOut.put(type.name(), needs.get());
        } else {
            steps.put(type, step);
            step.invariants().forEach(journal.checker()::register);
        }
    }

    LifeSummary summary(PairMatrix earlier) {
        return new LifeSummary(
                new Plan(options.seed(), options.servers(), rounds),
                List.copyOf(steps.keySet()),
                leftOut,
                pairs,
                earlier);
    }

    ScenarioResult run(String name, Round round) throws IOException, InterruptedException {
        rounds.add(round);
        var run = new RoundRun(round, cluster, journal, credentials);
        boolean whole;
        try (var clients = new Clients(cluster, journal)) {
            clients.start(WRITE_INTERVAL, ledger::write);
            clients.start(READ_INTERVAL, ledger::readLatest);
            clients.start(STATUS_INTERVAL, status::poll);
            whole =
                    run.run(steps)
                            && journal.attempt(
                                    "the recovery", () -> status.awaitWhole(cluster.endpoints()));
        }
        observeStates(whole);
        if (whole) {
            journal.attempt(
                    "the check",
                    () -> {
                        takeMoment(name);
                        credentials.observe();
                        drills.restoreByTime(
                                moments.getLast(),
                                rounds.stream()
                                        .anyMatch(
                                                one -> one.types().contains(StepTypes.CLOCK_STEP)));
                        status.awaitWhole(cluster.endpoints());
                    });
        }
        ScenarioResult result =
                journal.conclude(
                        name,
                        round.steps().stream()
                                .map(PlanText::format)
                                .collect(Collectors.joining("; ")));
        if (result.verdict() == Verdict.PASSED) {
            pairs.addRound(run.activities());
        }
        return result;
    }

    /** Checks what takes too long for every round. */
    ScenarioResult end() throws InterruptedException {
        journal.attempt(
                "the check",
                () -> {
                    drills.restoreNewest(moments.getLast());
                    for (Moment moment : earlierMoments()) {
                        drills.restoreByRevision(moment);
                    }
                    levels.observe(rounds.size());
                });
        observeStates(true);
        return journal.conclude(
                "the end", "Earlier moments still restore, and the cluster becomes idle.");
    }

    /** One moment for every four rounds, chosen by the seed. */
    private List<Moment> earlierMoments() {
        var earlier = new ArrayList<>(moments.subList(0, moments.size() - 1));
        Collections.shuffle(earlier, new SplittableRandom(options.seed()));
        return earlier.subList(0, Math.ceilDiv(earlier.size(), 4));
    }

    private void observeStates(boolean whole) throws InterruptedException {
        journal.attempt(
                "reading the entries",
                () -> Eventually.run(() -> ledger.observeStates(cluster.endpoints(), whole)));
    }

    private void takeMoment(String name) throws IOException, InterruptedException {
        try (var server = Connection.toFirst(cluster.endpoints())) {
            Eventually.run(() -> ledger.write(server));
            Eventually.run(() -> credentials.issue(server, name));
        }
        moments.add(Moment.take(name, cluster, credentials.valid()));
    }

    /**
     * Keeps the logs, and the names of the bucket's files, which would be deleted with the cluster.
     */
    void copyLogs(Path directory) throws IOException {
        cluster.copyLogs(directory);
        Files.write(
                directory.resolve("bucket.txt"),
                BucketFiles.list(cluster.bucket()).stream()
                        .map(file -> cluster.bucket().relativize(file).toString())
                        .toList());
    }
}
