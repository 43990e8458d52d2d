package io.trireme.deploy.command.run;

import jdk.management.VirtualThreadSchedulerMXBean;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * The number of carrier threads of a server, or of hollow nodes. It is the number of cores, since
 * further carriers only wake each other. But virtual threads are not preempted, and keep their
 * carriers in native calls, file I/O and class loading. While that makes others wait, spare
 * carriers let the kernel share the time. They are also added for the start of the controllers.
 */
final class CarrierThreads {
    private static final int COUNT_WITH_SPARES = 8;

    /** The spares leave after so many checks without a stall. */
    private static final int CALM_CHECKS = 25;

    /** A check that finds an unused core counts for so many. */
    private static final int IDLE_WEIGHT = 7;

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(200);
    private static final long STEP_MILLIS = 20;
    private static final int STEPS_WITHOUT_PROGRESS_MAX = 5;
    private static final int STEPS_MAX = 25;
    private static final long WAKE_INTERVAL_MILLIS = 5;

    private final VirtualThreadSchedulerMXBean scheduler;
    private final int cores;

    /** Guarded by this. */
    private int calmChecksLeft;

    CarrierThreads(VirtualThreadSchedulerMXBean scheduler) {
        this.scheduler = scheduler;
        this.cores = scheduler.getParallelism();
    }

    /**
     * Lasts as long as the process. Does nothing if the operator has chosen a number.
     *
     * @return an action that adds the spare carriers at once, for work that would be over before a
     *     check noticed it
     */
    static Runnable adaptToLoad() {
        var carriers =
                new CarrierThreads(
                        ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class));
        if (System.getProperty("jdk.virtualThreadScheduler.parallelism") == null
                && carriers.cores < COUNT_WITH_SPARES) {
            Thread.ofPlatform().daemon().name("carrier-monitor").start(carriers::run);
            return carriers::addSpares;
        }
        return () -> {};
    }

    synchronized void addSpares() {
        calmChecksLeft = CALM_CHECKS;
        resize(COUNT_WITH_SPARES);
    }

    private void run() {
        try {
            while (true) {
                Thread.sleep(CHECK_INTERVAL);
                check();
            }
        } catch (InterruptedException _) {
            scheduler.setParallelism(COUNT_WITH_SPARES);
        }
    }

    void check() throws InterruptedException {
        if (scheduler.getMountedVirtualThreadCount() < cores) {
            countCalm(IDLE_WEIGHT);
            return;
        }
        var probe = new CountDownLatch(1);
        Thread.startVirtualThread(probe::countDown);
        if (runsInTime(probe)) {
            countCalm(1);
        } else {
            addSpares();
            wakeSpares(probe);
        }
    }

    /** Waits longer while the queue moves, because spares cannot make up for a lack of CPU time. */
    private boolean runsInTime(CountDownLatch probe) throws InterruptedException {
        long queued = scheduler.getQueuedVirtualThreadCount();
        int stalled = 0;
        for (int step = 0; step < STEPS_MAX && stalled < STEPS_WITHOUT_PROGRESS_MAX; step++) {
            if (probe.await(STEP_MILLIS, TimeUnit.MILLISECONDS)) {
                return true;
            }
            long before = queued;
            queued = scheduler.getQueuedVirtualThreadCount();
            stalled = queued < before ? 0 : stalled + 1;
        }
        return false;
    }

    private synchronized void countCalm(int checks) {
        calmChecksLeft = Math.max(0, calmChecksLeft - checks);
        if (calmChecksLeft == 0) {
            resize(cores);
        }
    }

    private void resize(int count) {
        if (scheduler.getParallelism() != count) {
            scheduler.setParallelism(count);
        }
    }

    /**
     * The scheduler wakes a carrier only for a task that enters an empty queue. Each platform
     * thread keeps to one queue, so new threads try the others.
     */
    private void wakeSpares(CountDownLatch probe) throws InterruptedException {
        while (!probe.await(WAKE_INTERVAL_MILLIS, TimeUnit.MILLISECONDS)) {
            if (scheduler.getMountedVirtualThreadCount() < COUNT_WITH_SPARES) {
                Thread.ofPlatform()
                        .daemon()
                        .name("carrier-wake")
                        .start(() -> Thread.startVirtualThread(() -> {}))
                        .join();
            }
        }
    }
}
