package io.trireme.election;

import static java.util.Objects.requireNonNull;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.trireme.client.ApiClient;
import io.trireme.client.Fence;
import io.trireme.client.events.EventRecorder;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Takes part in an election as long as it is open. Losing the lease only stops the leader's work;
 * the candidate goes on. One platform thread decides and calls the listener, and one more makes
 * each call to the server; virtual threads watch the Lease and its holder.
 */
public final class LeaderElector implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LeaderElector.class);

    /** Of {@link #close}, whether the elector's thread can still end. */
    private static final Duration LOOK_PERIOD = Duration.ofMillis(200);

    /**
     * What the last step left, for readers on other threads.
     *
     * @param changedAt when the Lease was last seen to change
     */
    private record View(Optional<Lease> lease, Optional<Fence> fence, long changedAt) {}

    private final ElectionConfig config;
    private final InstantSource clock;
    private final LeadershipListener listener;
    private final LeaderEvents events;
    private final LeaseElection election;
    private final LeaseCalls calls;
    private final Notices notices = new Notices();
    private final LeaseWatch watch;
    private final HolderWatch holder;
    private final Thread thread;
    private volatile Optional<View> view = Optional.empty();

    private LeaderElector(
            ElectionConfig config,
            ApiClient client,
            InstantSource clock,
            RandomGenerator random,
            LeadershipListener listener,
            EventRecorder events) {
        this.config = requireNonNull(config, "config");
        this.clock = requireNonNull(clock, "clock");
        this.listener = requireNonNull(listener, "listener");
        this.events = new LeaderEvents(requireNonNull(events, "events"));
        requireNonNull(random, "random");
        var leases = client.resource(Lease.class);
        this.election =
                new LeaseElection(
                        config,
                        () -> HexFormat.of().toHexDigits(random.nextLong()),
                        System.nanoTime());
        this.calls = new LeaseCalls(config, leases, election);
        this.watch = new LeaseWatch(config, leases, notices::seen);
        this.holder = new HolderWatch(config.rivals(), notices::ended);
        this.thread =
                Thread.ofPlatform()
                        .daemon()
                        .name("elector-" + config.leaseName())
                        .unstarted(this::run);
    }

    /**
     * Starts to take part.
     *
     * @param clock for the times written in the Lease only
     * @param random must not repeat from one start of the process to the next: it makes the
     *     identities of terms unique
     */
    public static LeaderElector open(
            ElectionConfig config,
            ApiClient client,
            InstantSource clock,
            RandomGenerator random,
            MetricRegistry metrics,
            LeadershipListener listener) {
        return open(config, client, clock, random, metrics, listener, EventRecorder.NONE);
    }

    /**
     * Starts to take part, and notes on the Lease when this candidate begins and ends to lead.
     *
     * @param events without a fence, since the end of a term is noted after it; stays open until
     *     this elector is closed
     */
    public static LeaderElector open(
            ElectionConfig config,
            ApiClient client,
            InstantSource clock,
            RandomGenerator random,
            MetricRegistry metrics,
            LeadershipListener listener,
            EventRecorder events) {
        var elector = new LeaderElector(config, client, clock, random, listener, events);
        ElectionMetrics.register(metrics, config.leaseName(), elector::leadership);
        elector.watch.start();
        elector.thread.start();
        return elector;
    }

    /** Who leads, as far as this candidate knows; never blocks. */
    public Leadership leadership() {
        var seen = view;
        var lease = seen.flatMap(View::lease);
        return new Leadership(
                lease.map(LeaseRecords::holder).map(Leadership::holderName).orElse(""),
                lease.map(Lease::getSpec)
                        .flatMap(spec -> Optional.ofNullable(spec.getAcquireTime()))
                        .map(time -> time.toInstant()),
                lease.map(LeaseRecords::transitions).orElse(0),
                seen.flatMap(View::fence),
                seen.map(one -> Duration.ofNanos(System.nanoTime() - one.changedAt())));
    }

    private void run() {
        boolean done = false;
        while (!done) {
            try {
                done = step();
            } catch (InterruptedException _) {
                log.atWarn().addKeyValue("lease", config.leaseName()).log("elector interrupted");
                done = true;
            } catch (Throwable e) {
                recover(e);
            }
        }
        watch.close();
        holder.close();
        calls.abandon();
        if (election.fence().isPresent()) {
            // Interrupted while leading: whoever comes next must find no work of this term.
            stop();
        }
    }

    /**
     * @return whether the election has ended
     */
    private boolean step() throws InterruptedException {
        notices.passTo(election, System.nanoTime());
        election.holdBack(holder.holdBack(election.observed().lastHolder()));
        holder.follow(election.rival());
        var step = election.next(System.nanoTime(), clock.instant());
        switch (step) {
            case ElectionStep.Wait(var until) -> notices.passTo(election, until);
            case ElectionStep.Read read -> calls.read(read);
            case ElectionStep.Write write -> calls.write(write);
            case ElectionStep.Start(var fence) -> start(fence);
            case ElectionStep.Stop() -> stop();
            case ElectionStep.Done() -> {
                return true;
            }
        }
        publish();
        return false;
    }

    /** A leader whose thread ended would never stop its work: gives the term up and goes on. */
    private void recover(Throwable fault) {
        log.atError()
                .addKeyValue("lease", config.leaseName())
                .setCause(fault)
                .log("leader elector failed; ending its term and retrying");
        election.failed(System.nanoTime());
        election.resign();
    }

    private void start(Fence fence) {
        log.atInfo()
                .addKeyValue("lease", config.leaseName())
                .addKeyValue("identity", config.identity())
                .addKeyValue("token", fence.token())
                .log("acquired leadership");
        publish();
        events.began(election.observed().lease());
        try {
            listener.started(fence);
        } catch (RuntimeException e) {
            log.atError()
                    .addKeyValue("lease", config.leaseName())
                    .setCause(e)
                    .log("leader's work failed to start; releasing the lease");
            election.resign();
        }
    }

    private void stop() {
        // What would prolong the lease now only keeps others waiting.
        calls.abandon();
        publish();
        log.atInfo()
                .addKeyValue("lease", config.leaseName())
                .addKeyValue("identity", config.identity())
                .log("lost leadership");
        events.ended();
        try {
            listener.stopped();
        } catch (RuntimeException e) {
            log.atError()
                    .addKeyValue("lease", config.leaseName())
                    .setCause(e)
                    .log("leader's work did not stop cleanly");
        }
    }

    private void publish() {
        var seen = election.observed();
        view = Optional.of(new View(seen.lease(), election.fence(), seen.changedAt()));
    }

    /**
     * Lets another candidate lead, if one takes the lease within two retry periods; else this one
     * may lead again. Returns at once, and does nothing on one that does not lead.
     */
    public void resign() {
        if (leadership().leading()) {
            notices.resign();
        }
    }

    /**
     * Stops the leader's work, gives the lease back and ends; may be called twice. Takes as long as
     * the listener needs, and a call to the server that is under way, also when interrupted. Called
     * by the listener itself, it returns at once, and all this follows when the listener has
     * returned. The work that {@code stopped} waits for must not call it.
     *
     * <p>A shutdown hook may call it. If the listener has called {@link System#exit} it never
     * returns, so the hook doesn't wait for it; the lease then has to lapse.
     */
    @Override
    public void close() {
        notices.close();
        boolean interrupted = false;
        while (thread.isAlive() && Thread.currentThread() != thread && !exits()) {
            try {
                thread.join(LOOK_PERIOD);
            } catch (InterruptedException _) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Whether the listener ends the process: that call waits for the hooks, and never returns. */
    private boolean exits() {
        return Arrays.stream(thread.getStackTrace())
                .anyMatch(
                        call ->
                                call.getClassName().equals(Runtime.class.getName())
                                        && call.getMethodName().equals("exit"));
    }
}
