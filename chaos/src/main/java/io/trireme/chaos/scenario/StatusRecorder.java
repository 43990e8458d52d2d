package io.trireme.chaos.scenario;

import io.trireme.chaos.report.CheckResult;
import io.trireme.chaos.scenario.StatusHistory.Faulty;
import io.trireme.chaos.scenario.StatusHistory.Poll;
import io.trireme.chaos.scenario.StatusHistory.Reading;
import io.trireme.chaos.scenario.StatusHistory.Repair;
import io.trireme.chaos.targets.NotRunException;
import io.trireme.chaos.targets.ServerState;
import io.trireme.chaos.targets.StatusReport;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The threads that record a scenario's {@link StatusHistory}, one for each server. */
final class StatusRecorder implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofMillis(300);

    /** Outlasts the grace period by several polls, also if each times out. */
    private static final Duration NOTICE_TIMEOUT = StatusHistory.GRACE_MAX.plusSeconds(10);

    private final Session session;
    private final List<Thread> threads = new ArrayList<>();
    private final List<Faulty> injected = new ArrayList<>();
    private final List<Repair> repairs = new ArrayList<>();
    private final Queue<Poll> polls = new ConcurrentLinkedQueue<>();
    private final Queue<Reading> readings = new ConcurrentLinkedQueue<>();

    /** Without the servers whose latest request failed. */
    private final Map<String, StatusReport> latest = new ConcurrentHashMap<>();

    private final Map<String, Long> pids = new ConcurrentHashMap<>();
    private volatile Optional<RuntimeException> failure = Optional.empty();
    private volatile boolean closed;

    private StatusRecorder(Session session) {
        this.session = session;
    }

    static StatusRecorder start(Session session) {
        var recorder = new StatusRecorder(session);
        for (String server : session.target().servers()) {
            recorder.threads.add(
                    Thread.ofVirtual()
                            .name("status-" + server)
                            .start(() -> recorder.repeat(server)));
        }
        return recorder;
    }

    private void repeat(String server) {
        try {
            while (!closed) {
                poll(server);
                Thread.sleep(PAUSE);
            }
        } catch (InterruptedException _) {
            // Closed.
        } catch (RuntimeException e) {
            failure = Optional.of(e);
        }
    }

    private void poll(String server) throws InterruptedException {
        long start = System.nanoTime();
        Optional<ServerState> state = session.cluster().findState(server);
        long polled = System.nanoTime();
        polls.add(new Poll(server, start, polled, state.filter(ServerState::ready).isPresent()));
        state.ifPresent(found -> pids.put(server, found.pid()));
        Optional<StatusReport> report =
                state.isPresent() ? session.cluster().findReport(server) : Optional.empty();
        report.ifPresent(
                found -> readings.add(new Reading(server, polled, System.nanoTime(), found)));
        latest.compute(server, (_, _) -> report.orElse(null));
    }

    /**
     * Waits until no report calls a victim healthy, or until that has become a finding. A short
     * fault would otherwise pass whatever the reports say.
     *
     * @param pid the victim's before the fault; the fault is over if a supervisor restarts it
     * @param keyword as in {@link Faulty}
     */
    void awaitNotice(String victim, long pid, String keyword) throws InterruptedException {
        var _ =
                Waiting.until(
                        NOTICE_TIMEOUT,
                        () ->
                                pids.getOrDefault(victim, pid) != pid
                                                || (serversReport(victim, keyword)
                                                        && commandReports(victim))
                                        ? Optional.empty()
                                        : Optional.of(victim + " is not reported"));
    }

    private boolean serversReport(String victim, String keyword) {
        return latest.values().stream().noneMatch(report -> report.callsHealthy(victim))
                && (keyword.isEmpty()
                        || latest.values().stream()
                                .flatMap(report -> report.findProblem(victim).stream())
                                .anyMatch(cause -> cause.contains(keyword)));
    }

    /** The command is not polled, since a JVM's start takes CPU from the servers. */
    private boolean commandReports(String victim) {
        long start = System.nanoTime();
        Optional<StatusReport> report = session.target().runStatus();
        report.ifPresent(found ->
                readings.add(new Reading("trireme status", start, System.nanoTime(), found)));
        return report.filter(found -> found.callsHealthy(victim)).isEmpty();
    }

    void recordRepair(String server) {
        repairs.add(new Repair(server, System.nanoTime()));
    }

    void add(Faulty fault) {
        injected.add(fault);
    }

    CheckResult check() {
        if (failure.isPresent()) {
            throw new NotRunException(
                    "cannot read the status: " + failure.get().getMessage(), failure.get());
        }
        return new StatusHistory(List.copyOf(polls), List.copyOf(readings), injected, repairs)
                .check();
    }

    @Override
    public void close() {
        closed = true;
        threads.forEach(Thread::interrupt);
    }
}
