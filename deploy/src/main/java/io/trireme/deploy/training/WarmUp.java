package io.trireme.deploy.training;

import com.sun.management.OperatingSystemMXBean;

import io.trireme.client.ApiTransport;
import io.trireme.client.ApiUnreachableException;
import io.trireme.config.wait.Wait;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.DoubleSupplier;

/**
 * Dry runs that make the JVM compile the code of frequent requests before clients need it. They
 * come in short bursts, each after a pause in which the machine was mostly idle.
 */
public final class WarmUp {
    private static final Logger log = LoggerFactory.getLogger(WarmUp.class);

    /** Leaves the start of the controllers undisturbed. */
    private static final Duration DELAY = Duration.ofSeconds(10);

    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Duration PAUSE = Duration.ofMillis(250);
    private static final int BURSTS_MAX = 100;
    private static final int BURST_REQUESTS = 100;

    /** Of all cores. The compilers count too, so they finish one burst's work before the next. */
    private static final double LOAD_MAX = 0.4;

    /** Every namespace has this ConfigMap. */
    private static final String PRESENT = "kube-root-ca.crt";

    private static final String ABSENT = "trireme-warm-up";

    private final Queue<Request> requests = new ArrayDeque<>();

    private interface Request {
        void send() throws IOException, InterruptedException;
    }

    /** The pause before a burst. */
    interface Turn {
        /** Returns false if the time is over. */
        boolean await() throws InterruptedException;
    }

    /** How much a run did. */
    record Totals(int accepted, int rejected) {}

    WarmUp(ApiTransport dryRuns) {
        var api = new TrainingRequests(dryRuns);
        for (var kind : List.of(TrainingKind.CONFIG_MAP, TrainingKind.POD, TrainingKind.LEASE)) {
            requests.add(() -> api.create(kind, ABSENT));
            requests.add(() -> api.createInProtobuf(kind, ABSENT));
        }
        requests.add(() -> api.replace(TrainingKind.CONFIG_MAP, PRESENT, TrainingRequests.JSON));
        requests.add(
                () -> api.replace(TrainingKind.CONFIG_MAP, PRESENT, TrainingRequests.PROTOBUF));
        requests.add(() -> api.label(TrainingKind.CONFIG_MAP, PRESENT));
    }

    /**
     * Starts a thread that ends by itself.
     *
     * @param dryRuns turns every write into a dry run
     */
    public static void start(ApiTransport dryRuns) {
        Thread.ofVirtual().name("warm-up").start(() -> new WarmUp(dryRuns).runWhileIdle());
    }

    private void runWhileIdle() {
        try {
            Thread.sleep(DELAY);
            var machine = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
            Wait wait = Wait.upTo(LIMIT).every(PAUSE);
            Totals totals = run(() -> awaitIdle(wait, machine::getCpuLoad));
            log.atInfo()
                    .addKeyValue("accepted", totals.accepted())
                    .addKeyValue("rejected", totals.rejected())
                    .log("warm-up finished");
        } catch (InterruptedException | ApiUnreachableException e) {
            log.atDebug().setCause(e).log("the server stopped during its warm-up");
        } catch (RuntimeException e) {
            log.atWarn().setCause(e).log("warm-up failed");
        }
    }

    /**
     * @param load the share of busy cores since its last call, or negative if that is unknown
     */
    static boolean awaitIdle(Wait wait, DoubleSupplier load) throws InterruptedException {
        var _ = load.getAsDouble();
        while (wait.pause()) {
            double duringPause = load.getAsDouble();
            if (duringPause >= 0 && duringPause < LOAD_MAX) {
                return true;
            }
        }
        return false;
    }

    /** A request that is rejected, for example by a quota or without a quorum, is not repeated. */
    @SuppressWarnings("ThreadPriorityCheck")
    Totals run(Turn turn) throws InterruptedException {
        int accepted = 0;
        int rejected = 0;
        for (int burst = 0; burst < BURSTS_MAX && !requests.isEmpty() && turn.await(); burst++) {
            for (int i = 0; i < BURST_REQUESTS && !requests.isEmpty(); i++) {
                Request next = requests.remove();
                try {
                    next.send();
                    requests.add(next);
                    accepted++;
                } catch (IOException e) {
                    log.atDebug().setCause(e).log("a warm-up request was rejected");
                    rejected++;
                }
                // A single server's dry run never blocks, and would keep its carrier.
                Thread.yield();
            }
        }
        return new Totals(accepted, rejected);
    }
}
