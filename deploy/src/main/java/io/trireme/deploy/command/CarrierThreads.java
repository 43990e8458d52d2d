package io.trireme.deploy.command;

import jdk.management.VirtualThreadSchedulerMXBean;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * The number of carrier threads of a server, or of hollow nodes. It is the number of cores, since
 * further carriers only wake each other. But virtual threads are not preempted, and keep their
 * carriers in native calls, file I/O and class loading. While that makes others wait, spare
 * carriers let the kernel share the time.
 */
final class CarrierThreads {
    private static final int COUNT_WITH_SPARES = 8;

    /** The spares are removed after so many checks that found a core without a virtual thread. */
    private static final int CALM_CHECKS = 4;

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(200);
    private static final long WAIT_MAX_MILLIS = 100;
    private static final long WAKE_INTERVAL_MILLIS = 5;

    private final VirtualThreadSchedulerMXBean scheduler;
    private final int cores;
    private int calmChecksLeft;

    CarrierThreads(VirtualThreadSchedulerMXBean scheduler) {
        this.scheduler = scheduler;
        this.cores = scheduler.getParallelism();
    }

    /** Lasts as long as the process. Does nothing if the operator has chosen a number. */
    static void adaptToLoad() {
        var carriers =
                new CarrierThreads(
                        ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class));
        if (System.getProperty("jdk.virtualThreadScheduler.parallelism") == null
                && carriers.cores < COUNT_WITH_SPARES) {
            Thread.ofPlatform().daemon().name("carrier-monitor").start(carriers::run);
        }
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
            if (calmChecksLeft > 0 && --calmChecksLeft == 0) {
                scheduler.setParallelism(cores);
            }
            return;
        }
        var probe = new CountDownLatch(1);
        Thread.startVirtualThread(probe::countDown);
        if (!probe.await(WAIT_MAX_MILLIS, TimeUnit.MILLISECONDS)) {
            calmChecksLeft = CALM_CHECKS;
            scheduler.setParallelism(COUNT_WITH_SPARES);
            wakeSpares(probe);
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
