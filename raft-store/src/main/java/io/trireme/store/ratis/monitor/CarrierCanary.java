package io.trireme.store.ratis.monitor;

import jdk.management.VirtualThreadSchedulerMXBean;

import java.lang.management.ManagementFactory;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * The time for which no virtual thread has got a carrier. The scheduler is not fair, so a canary
 * thread can wait long on a server that is only busy. A queue that shrinks therefore counts as
 * progress too. One thread uses it.
 */
final class CarrierCanary {
    private final Executor threads;
    private final LongSupplier queueLength;
    private volatile boolean waits;
    private long queued;
    private long stallMillis;

    CarrierCanary(Executor threads, LongSupplier queueLength) {
        this.threads = threads;
        this.queueLength = queueLength;
    }

    static CarrierCanary ofThisProcess() {
        var scheduler = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
        return new CarrierCanary(
                Thread.ofVirtual().name("store-health-canary")::start,
                scheduler::getQueuedVirtualThreadCount);
    }

    /** Returns the milliseconds without progress. */
    long step(long elapsedMillis) {
        long before = queued;
        queued = queueLength.getAsLong();
        if (waits) {
            stallMillis = queued < before ? 0 : stallMillis + elapsedMillis;
        } else {
            stallMillis = 0;
            waits = true;
            threads.execute(() -> waits = false);
        }
        return stallMillis;
    }
}
