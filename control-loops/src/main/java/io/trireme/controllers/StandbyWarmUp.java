package io.trireme.controllers;

import static java.util.Objects.requireNonNull;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.ObjectKey;
import io.trireme.client.ResourceClient;
import io.trireme.client.events.EventRecorder;
import io.trireme.common.loop.BackgroundLoop;
import io.trireme.controllers.loop.LeaderTerm;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/**
 * Has each controller of a standby do its work once, as soon as there are objects for it, without a
 * server to reach. All controllers of a new leader begin at the same time, and code that never ran
 * has to be loaded, linked and interpreted first: that took most of a takeover.
 *
 * <p>For a controller it is a term in which the server is away, which each has to bear anyway. Each
 * has a virtual thread that waits for its first work, and ends with it or with the first term; one
 * rehearses at a time, and a term waits for one step at most. What writes need in the API server,
 * most often one of this process, is met by a dry run.
 */
final class StandbyWarmUp implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(StandbyWarmUp.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);

    private final ResourceClient<Lease> leases;
    private final ObjectKey lease;
    private final LeaderTerm term;
    private final Semaphore turn = new Semaphore(1);
    private final List<BackgroundLoop> threads = new ArrayList<>();

    /**
     * @param client of the controllers
     * @param lease by which their leader is elected
     */
    StandbyWarmUp(
            List<Controller> controllers, ApiClient client, ObjectKey lease, InstantSource clock) {
        this.leases = client.resource(Lease.class);
        this.lease = requireNonNull(lease, "lease");
        this.term =
                new LeaderTerm(
                        new ApiClient(new NoServer()),
                        EventRecorder.NONE,
                        requireNonNull(clock, "clock"));
        threads.add(BackgroundLoop.restarting("rehearsal", this::writeUntilMet));
        for (Controller one : controllers) {
            threads.add(
                    BackgroundLoop.restarting(
                            "rehearsal-" + one.loop().name(), () -> rehearse(one)));
        }
    }

    void start() {
        threads.forEach(BackgroundLoop::start);
    }

    private void writeUntilMet() throws InterruptedException {
        while (!write()) {
            Thread.sleep(PERIOD);
        }
    }

    /**
     * Writes the Lease as it is, which is what a new leader does first, without effect.
     *
     * @return false if it is worth another try
     */
    boolean write() throws InterruptedException {
        try {
            Optional<Lease> present = leases.findCached(lease.namespace(), lease.name());
            if (present.isPresent()) {
                Lease _ = leases.tryUpdate(present.get());
            }
            return present.isPresent();
        } catch (ApiClientException e) {
            log.atDebug().addKeyValue("reason", e.getMessage()).log("warm-up write was rejected");
            // Its holder may have renewed it just now; other refusals would be the same again.
            return !e.isConflict() && !e.isUnavailable();
        } catch (ApiUnreachableException e) {
            log.atDebug().addKeyValue("reason", e.getMessage()).log("warm-up write failed");
            return false;
        }
    }

    /** Waits until the controller has something to do, and has it rehearse that. */
    void rehearse(Controller one) throws InterruptedException {
        one.awaitWork();
        turn.acquire();
        try {
            one.rehearse(term);
        } catch (RuntimeException e) {
            log.atWarn()
                    .addKeyValue("controller", one.loop().name())
                    .setCause(e)
                    .log("controller warm-up failed");
        } finally {
            turn.release();
        }
    }

    /** Returns at once, and ends the step under way if that waits for something. */
    @Override
    public void close() {
        threads.forEach(BackgroundLoop::stop);
    }

    /** Answers as an unreachable server does, at once. */
    private static final class NoServer implements ApiTransport {
        @Override
        public ApiResponse call(ApiCall call) {
            throw unreachable();
        }

        @Override
        public ApiStream stream(ApiCall call) {
            throw unreachable();
        }

        private static ApiUnreachableException unreachable() {
            return ApiUnreachableException.withoutEffect("a warm-up has no API server", null);
        }

        @Override
        public void close() {}
    }
}
