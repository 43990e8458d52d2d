package io.trireme.chaos.scenario;

import io.trireme.chaos.report.FaultResult;
import io.trireme.chaos.report.Measured;
import io.trireme.chaos.report.Outage;
import io.trireme.chaos.scenario.Measurements.Window;
import io.trireme.chaos.targets.Cleanup;
import io.trireme.chaos.targets.NotRunException;
import io.trireme.chaos.targets.ServerState;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;

/** A fault in progress. Its outages last from its start to the latest {@link #awaitRecovery}. */
public final class Fault {
    private static final Duration EFFECT_TIMEOUT = Duration.ofSeconds(10);

    private final Session session;
    private final Load load;
    private final FaultResult.Kind kind;
    private final String description;
    private final List<String> servers;
    private final List<Cleanup.Entry> repairs = new ArrayList<>();

    /** The victims' pids before a loss; empty for maintenance. */
    private final Map<String, Long> pids = new TreeMap<>();

    private final Map<Measured, Outage> addedOutages = new EnumMap<>(Measured.class);

    private long startNanos = System.nanoTime();
    private long effectNanos = startNanos;
    private Optional<Long> endNanos = Optional.empty();
    private Optional<Map<Measured, Outage>> outages = Optional.empty();
    private String keyword = "";
    private boolean everyClient;
    private boolean caused;

    Fault(
            Session session,
            Load load,
            FaultResult.Kind kind,
            String description,
            List<String> servers) {
        this.session = session;
        this.load = load;
        this.kind = kind;
        this.description = description;
        this.servers = List.copyOf(servers);
    }

    void cause(Loss loss) throws InterruptedException {
        for (String server : servers) {
            pids.put(server, session.cluster().requireState(server).pid());
        }
        keyword = loss.keyword();
        announce();
        for (String server : servers) {
            repairs.add(
                    session.cleanup()
                            .add(
                                    loss.repair.key() + " " + server,
                                    () -> session.target().perform(loss.repair, server)));
            session.target().perform(loss.cause, server);
        }
        requireEffect(EFFECT_TIMEOUT);
        effectNanos = System.nanoTime();
        caused = true;
    }

    /** Does orderly work, whose effect the scenario verifies. */
    void perform(Cleanup.Step work) throws IOException, InterruptedException {
        announce();
        work.run();
        effectNanos = System.nanoTime();
        endNanos = Optional.of(effectNanos);
        caused = true;
    }

    private void announce() {
        session.progress().accept(description + ": " + String.join(", ", servers));
        startNanos = System.nanoTime();
    }

    /**
     * A lost server does not respond, has lost its quorum, or is a new process that its supervisor
     * has started. A degraded server is not asked: whether it admits its fault is under test.
     */
    private void requireEffect(Duration timeout) throws InterruptedException {
        if (kind == FaultResult.Kind.DEGRADATION) {
            return;
        }
        for (var victim : pids.entrySet()) {
            Optional<String> unharmed =
                    Waiting.until(
                            timeout,
                            () ->
                                    session.cluster()
                                            .findState(victim.getKey())
                                            .filter(ServerState::ready)
                                            .filter(state -> state.pid() == victim.getValue())
                                            .map(ServerState::name));
            if (unharmed.isPresent()) {
                caused = false;
                throw new NotRunException(
                        "the fault had no visible effect: " + unharmed.get() + " is still ready");
            }
        }
    }

    /** The first server that the fault hit. */
    public String server() {
        return servers.getFirst();
    }

    /** When the fault began, by {@link System#nanoTime}. */
    public long startNanos() {
        return startNanos;
    }

    /** Records an outage that the scenario has measured itself. */
    public void addOutage(Measured of, Outage outage) {
        addedOutages.put(of, outage);
    }

    /** Counts writes and reads as out while any client of the balancer waits. */
    public Fault forEveryClient() {
        everyClient = true;
        return this;
    }

    /**
     * Waits until every measured function has worked again, and records the outages so far.
     *
     * @throws ScenarioFailure if one does not return in time
     */
    public void awaitRecovery() throws InterruptedException {
        Duration timeout = session.recoveryTimeout();
        Optional<String> out =
                Waiting.until(timeout, () -> load.findOutSince(effectNanos, everyClient));
        outages = Optional.of(outagesUntilNow());
        if (out.isPresent()) {
            throw new ScenarioFailure(
                    "%s: still out after %d s: %s"
                            .formatted(description, timeout.toSeconds(), out.get()));
        }
        var line = new StringJoiner(", ", "outage: ", "");
        outages.get()
                .forEach((of, outage) ->
                        line.add(
                                String.format(
                                        Locale.ROOT,
                                        "%s %.2f s",
                                        of.name().toLowerCase(Locale.ROOT),
                                        outage.length().toMillis() / 1e3)));
        session.progress().accept(line.toString());
    }

    private Map<Measured, Outage> outagesUntilNow() {
        return load.outages(new Window(startNanos, effectNanos, System.nanoTime()), everyClient);
    }

    /**
     * Undoes the fault once the status has had time to report it. It first confirms the effect,
     * since one slow response of a busy server looks like silence too.
     */
    public void heal() throws IOException, InterruptedException {
        if (endNanos.isEmpty()) {
            requireEffect(Duration.ZERO);
            if (servers.size() < session.target().servers().size()) {
                for (var victim : pids.entrySet()) {
                    load.status().awaitNotice(victim.getKey(), victim.getValue(), keyword);
                }
            }
            session.progress().accept("healing");
            endNanos = Optional.of(System.nanoTime());
            servers.forEach(load.status()::recordRepair);
            for (Cleanup.Entry repair : repairs) {
                load.slowlyDuring(repair::run);
            }
        }
    }

    /** The time in which the victim was degraded. Call it before the cleanup repairs the fault. */
    Optional<StatusHistory.Faulty> findDegradation() {
        return caused && kind == FaultResult.Kind.DEGRADATION
                ? Optional.of(
                        new StatusHistory.Faulty(
                                server(),
                                effectNanos,
                                endNanos.orElseGet(System::nanoTime),
                                keyword))
                : Optional.empty();
    }

    /** Empty if the fault could not be caused. */
    Optional<FaultResult> result(long sinceNanos) {
        if (!caused) {
            return Optional.empty();
        }
        var all = new EnumMap<>(addedOutages);
        all.putAll(outages.orElseGet(this::outagesUntilNow));
        return Optional.of(
                new FaultResult(
                        kind,
                        description,
                        servers.size() == 1 ? server() : "",
                        Duration.ofNanos(startNanos - sinceNanos),
                        Duration.ofNanos(endNanos.orElseGet(System::nanoTime) - sinceNanos),
                        all));
    }
}
