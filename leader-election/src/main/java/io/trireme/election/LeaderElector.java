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
 * A candidate in a leader election, for as long as it is open. Losing the lease stops the leader's
 * work, and the candidate keeps running. One platform thread runs the election and calls the
 * listener, another makes each API call, and virtual threads watch the Lease and its holder.
 */
public final class LeaderElector implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LeaderElector.class);

    /** The interval at which {@link #close} checks whether the elector's thread can still exit. */
    private static final Duration LOOK_PERIOD = Duration.ofMillis(200);

    /**
     * The state after the last step, for readers on other threads.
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
        this.holder = new HolderWatch(config.rivals(), notices);
        this.thread =
                Thread.ofPlatform()
                        .daemon()
                        .name("elector-" + config.leaseName())
                        .unstarted(this::run);
    }

    /**
     * Joins the election.
     *
     * @param clock used only for the timestamps in the Lease
     * @param random makes term identities unique, so it must not repeat across process restarts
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
     * Joins the election, and records an Event on the Lease when this candidate acquires or loses
     * leadership.
     *
     * @param events must have no fence, because the last Event is written after the term; must stay
     *     open until this elector is closed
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

    /** Returns the last observed leader; never blocks. */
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
        checkEligibility();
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

    /** A check that fails must not leave the lease without candidates. */
    private void checkEligibility() {
        boolean eligible = true;
        try {
            if (config.rivals().shouldYield()) {
                election.resign();
                eligible = false;
            } else {
                eligible = listener.isReady();
            }
        } catch (RuntimeException e) {
            log.atWarn()
                    .addKeyValue("lease", config.leaseName())
                    .setCause(e)
                    .log("cannot check whether this candidate may lead; assuming that it may");
        }
        election.eligible(eligible, System.nanoTime());
    }

    /** Ends the term and continues. If the thread exited, the leader's work would never stop. */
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
     * Releases the lease. If no other candidate acquires it within two retry periods, this one may
     * lead again. Returns immediately, and does nothing if this candidate is not the leader.
     */
    public void resign() {
        if (leadership().leading()) {
            notices.resign();
        }
    }

    /**
     * Stops the leader's work, releases the lease and leaves the election; idempotent. It waits for
     * the listener and for an API call in flight, even when interrupted. If the listener calls it,
     * it returns immediately and the shutdown follows once the listener returns. Work that {@code
     * stopped} waits for must not call it.
     *
     * <p>A shutdown hook may call it. A listener that has called {@link System#exit} never returns,
     * so the hook does not wait for it, and the lease is left to expire.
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

    /**
     * Whether the listener is exiting the process. That call waits for the shutdown hooks and never
     * returns.
     */
    private boolean exits() {
        return Arrays.stream(thread.getStackTrace())
                .anyMatch(call ->
                        call.getClassName().equals(Runtime.class.getName())
                                && call.getMethodName().equals("exit"));
    }
}
