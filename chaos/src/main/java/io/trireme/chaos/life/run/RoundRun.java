package io.trireme.chaos.life.run;

import com.google.common.util.concurrent.Futures;

import io.trireme.chaos.life.LifeCluster;
import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.check.Observation;
import io.trireme.chaos.life.plan.Activity;
import io.trireme.chaos.life.plan.PlannedStep;
import io.trireme.chaos.life.plan.Round;
import io.trireme.chaos.life.plan.StepType;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** One round's steps, taken through their phases. */
final class RoundRun {
    /** The writes of this time are what a revert or a restore can lose. */
    private static final Duration LEAD = Duration.ofSeconds(2);

    /** A fault cannot wait for ever for an operation, which may be waiting for the repair. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(15);

    /** The time that a command needs to take effect on an idle machine. */
    private static final Duration COMMAND_START = Duration.ofMillis(1500);

    /** Above the 30 s after which a cluster that takes no writes uploads a file. */
    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(45);

    private static final Duration POLL = Duration.ofMillis(500);

    private final Round round;
    private final LifeCluster cluster;
    private final Journal journal;
    private final Credentials credentials;
    private final List<Activity> activities = new CopyOnWriteArrayList<>();
    private final CountDownLatch firstOperationStarted = new CountDownLatch(1);
    private final CountDownLatch operationsStarted;
    private final CountDownLatch operationsEnded;

    RoundRun(Round round, LifeCluster cluster, Journal journal, Credentials credentials) {
        this.round = round;
        this.cluster = cluster;
        this.journal = journal;
        this.credentials = credentials;
        int operations = (int) round.types().stream().filter(StepType::isOperation).count();
        operationsStarted = new CountDownLatch(operations);
        operationsEnded = new CountDownLatch(operations);
    }

    List<Activity> activities() {
        return List.copyOf(activities);
    }

    /** Returns false as soon as a phase has failed. */
    boolean run(Map<StepType, Step> steps) throws IOException, InterruptedException {
        List<String> servers = List.copyOf(cluster.endpoints().servers().keySet());
        var operations = new ArrayList<Context>();
        var disturbances = new ArrayList<Context>();
        for (PlannedStep planned : round.steps()) {
            (planned.type().isOperation() ? operations : disturbances)
                    .add(
                            new Context(
                                    planned.type().name(),
                                    steps.get(planned.type()),
                                    planned,
                                    planned.targetsAmong(servers)));
        }
        // Operations prepare first, so that no accident hits the commands of a preparation.
        List<Context> all = Stream.concat(operations.stream(), disturbances.stream()).toList();
        for (Context context : all) {
            if (!journal.attempt(
                    "preparing " + context.step.type(), () -> context.step.prepare(context))) {
                return false;
            }
        }
        Thread.sleep(LEAD);
        Context first = all.getFirst();
        var healer = new Context("healing", first.step, first.planned, List.of());
        return overlap(all) && settle(disturbances, healer) && settle(operations, healer);
    }

    private boolean overlap(List<Context> all) throws InterruptedException {
        try (var threads =
                Executors.newThreadPerTaskExecutor(
                        Thread.ofPlatform().name("life-step").factory())) {
            return threads.invokeAll(all).stream().allMatch(Futures::getUnchecked);
        }
    }

    /**
     * The round's time stands still while its first command is late, as it is on a busy machine.
     */
    private void awaitOffset(Duration offset) throws InterruptedException {
        Duration due =
                round.steps().stream()
                        .filter(step -> step.type().isOperation())
                        .map(step -> step.offset().plus(COMMAND_START))
                        .min(Comparator.naturalOrder())
                        .orElse(offset);
        if (offset.compareTo(due) <= 0) {
            Thread.sleep(offset);
            return;
        }
        Thread.sleep(due);
        var _ = firstOperationStarted.await(START_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        Thread.sleep(offset.minus(due));
    }

    private boolean settle(List<Context> contexts, Context healer) throws InterruptedException {
        for (Context context : contexts) {
            if (!journal.attempt(
                    "settling " + context.step.type(), () -> context.step.settle(context))) {
                return false;
            }
        }
        return journal.attempt("healing", () -> cluster.heal(healer));
    }

    private final class Context implements StepContext, Callable<Boolean> {
        private final String label;
        private final Step step;
        private final PlannedStep planned;
        private final List<String> targets;
        private boolean announced;
        private Optional<Duration> activeSince = Optional.empty();

        Context(String label, Step step, PlannedStep planned, List<String> targets) {
            this.label = label;
            this.step = step;
            this.planned = planned;
            this.targets = targets;
        }

        @Override
        public Boolean call() throws InterruptedException {
            awaitOffset(planned.offset());
            try {
                return journal.attempt(step.type().name(), () -> step.run(this));
            } finally {
                end();
                announce();
                if (step.type().isOperation()) {
                    operationsEnded.countDown();
                }
            }
        }

        private synchronized void announce() {
            if (step.type().isOperation() && !announced) {
                announced = true;
                firstOperationStarted.countDown();
                operationsStarted.countDown();
            }
        }

        @Override
        public PlannedStep planned() {
            return planned;
        }

        @Override
        public Round round() {
            return round;
        }

        @Override
        public List<String> targets() {
            return targets;
        }

        @Override
        public Duration now() {
            return journal.now();
        }

        @Override
        public synchronized void begin() {
            if (activeSince.isEmpty()) {
                activeSince = Optional.of(now());
                announce();
                log("begins" + (targets.isEmpty() ? "" : " on " + String.join(", ", targets)));
            }
        }

        @Override
        public synchronized void end() {
            if (activeSince.isPresent()) {
                var activity = new Activity(step.type(), activeSince.get(), now());
                activeSince = Optional.empty();
                activities.add(activity);
                journal.addStep(activity, targets);
                log("ends");
            }
        }

        @Override
        public synchronized void cancelBegin(Duration attempted) {
            activeSince = activeSince.filter(since -> since.compareTo(attempted) < 0);
        }

        @Override
        public void hold() throws InterruptedException {
            var _ = operationsStarted.await(START_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            Thread.sleep(planned.length());
        }

        @Override
        public void holdUntilReported(String keyword, Condition inEffect)
                throws InterruptedException {
            Duration start = now();
            hold();
            Duration deadline = now().plus(REPORT_TIMEOUT);
            while (new RecentStatus(journal.checker().statusSince(start)).overlooks(keyword, now())
                    && inEffect.holds()) {
                if (!journal.checker().statusSince(deadline).isEmpty()) {
                    observe(new Observation.Impairment(keyword, deadline, now()));
                    return;
                }
                Thread.sleep(POLL);
            }
        }

        @Override
        public void awaitOperations(Duration limit) throws InterruptedException {
            var _ = operationsEnded.await(limit.toMillis(), TimeUnit.MILLISECONDS);
        }

        @Override
        public void observe(Observation observation) {
            journal.observe(observation);
        }

        @Override
        public void log(String line) {
            journal.log(label + ": " + line);
        }

        @Override
        public void revokeCredentials(Duration issuedBefore) {
            credentials.revoke(issuedBefore);
        }

        @Override
        public void revokeCertificate(String user, String certificate, String key) {
            credentials.addRevoked(user, certificate, key);
        }
    }
}
