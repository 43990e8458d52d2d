package io.trireme.election;

import static java.util.Objects.requireNonNull;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.trireme.client.ApiClientException;
import io.trireme.client.ResourceClient;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Does what an election asks of the server and tells it the outcome. Each call has a thread of its
 * own and is waited for only so long, so that one that hangs cannot hold up the end of a term. A
 * write that is not waited for any more goes on: on a busy machine it is most often done, which the
 * Lease then shows. Used by the elector's thread only.
 */
final class LeaseCalls {
    private static final Logger log = LoggerFactory.getLogger(LeaseCalls.class);
    private static final int WRITES_MAX = 3;

    private final ElectionConfig config;
    private final ResourceClient<Lease> leases;
    private final LeaseElection election;

    /** The calls whose last attempt failed. */
    private final Set<String> failing = new HashSet<>();

    /** Those of them of which the operator was told. */
    private final Set<String> told = new HashSet<>();

    /** Writes that may be under way, oldest first. */
    private final ArrayDeque<Future<?>> writes = new ArrayDeque<>();

    LeaseCalls(ElectionConfig config, ResourceClient<Lease> leases, LeaseElection election) {
        this.config = requireNonNull(config, "config");
        this.leases = requireNonNull(leases, "leases");
        this.election = requireNonNull(election, "election");
    }

    void read(ElectionStep.Read read) throws InterruptedException {
        String namespace = config.namespace();
        String name = config.leaseName();
        var call =
                start(() ->
                        read.fresh()
                                ? leases.find(namespace, name)
                                : leases.findCached(namespace, name));
        try {
            var lease = answer(call, read.giveUpAt());
            election.read(lease, System.nanoTime());
            succeeded("read");
        } catch (RuntimeException | TimeoutException e) {
            election.failed(System.nanoTime());
            failed("read", e);
        } finally {
            call.cancel(true);
        }
    }

    void write(ElectionStep.Write write) throws InterruptedException {
        long sentAt = System.nanoTime();
        var lease = write.lease();
        var call = start(() -> write.create() ? leases.create(lease) : leases.update(lease));
        writes.addLast(call);
        if (writes.size() > WRITES_MAX) {
            writes.removeFirst().cancel(true);
        }
        try {
            election.written(answer(call, write.giveUpAt()), sentAt, System.nanoTime());
            // Those before were made of an older Lease, so they cannot be done any more.
            abandon();
            succeeded("write");
        } catch (ApiClientException e) {
            if (e.isConflict() || e.isAlreadyExists() || e.isNotFound()) {
                election.refused(System.nanoTime());
            } else {
                election.failed(System.nanoTime());
                failed("write", e);
            }
        } catch (RuntimeException | TimeoutException e) {
            election.failed(System.nanoTime());
            failed("write", e);
        }
    }

    /**
     * On a platform thread: a renewal must not stand in line behind whatever else keeps the few
     * carriers of virtual threads busy.
     */
    private <R> FutureTask<R> start(Callable<R> call) {
        var task = new FutureTask<>(call);
        Thread.ofPlatform().daemon().name("elector-call-" + config.leaseName()).start(task);
        return task;
    }

    private static <R> R answer(Future<R> call, long giveUpAt)
            throws InterruptedException, TimeoutException {
        try {
            return call.get(giveUpAt - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case RuntimeException failure -> throw failure;
                case Error fault -> throw fault;
                case Throwable other -> throw new IllegalStateException(other);
            }
        }
    }

    /**
     * Told once per outage: each candidate tries again every second or so as long as it lasts. One
     * late answer is none, since the first is given little time ({@link RequestBackoff}).
     */
    private void failed(String call, Exception failure) {
        boolean onlyLate = failing.add(call) && failure instanceof TimeoutException;
        log.atLevel(!onlyLate && told.add(call) ? Level.WARN : Level.DEBUG)
                .addKeyValue("lease", config.leaseName())
                .addKeyValue("call", call)
                .addKeyValue(
                        "reason",
                        failure instanceof TimeoutException
                                ? "no response in time"
                                : failure.toString())
                .log("cannot access the lease; retrying");
    }

    private void succeeded(String call) {
        failing.remove(call);
        if (told.remove(call)) {
            log.atInfo()
                    .addKeyValue("lease", config.leaseName())
                    .addKeyValue("call", call)
                    .log("lease is accessible again");
        }
    }

    /** Interrupts the writes that are still under way. */
    void abandon() {
        writes.forEach(call -> call.cancel(true));
        writes.clear();
    }
}
