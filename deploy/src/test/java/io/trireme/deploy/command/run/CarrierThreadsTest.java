package io.trireme.deploy.command.run;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import jdk.management.VirtualThreadSchedulerMXBean;

import org.junit.jupiter.api.Test;

import java.lang.management.ManagementFactory;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

class CarrierThreadsTest {
    private volatile boolean done;

    @Test
    void sparesServeWhileComputationsHoldTheCarriersAndLeaveAfterwards() throws Exception {
        var scheduler = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
        int before = scheduler.getParallelism();
        scheduler.setParallelism(2);
        try {
            var carriers = new CarrierThreads(scheduler);
            var started = new CountDownLatch(4);
            for (int i = 0; i < 4; i++) {
                Thread.ofVirtual().start(() -> compute(started));
            }
            checkUntil(carriers, () -> started.getCount() == 0);

            done = true;

            checkUntil(carriers, () -> scheduler.getParallelism() == 2);
        } finally {
            done = true;
            scheduler.setParallelism(before);
        }
    }

    @Test
    void sparesForAnExpectedBurstOutlastTheNextCheckAndThenLeave() throws Exception {
        var scheduler = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
        int before = scheduler.getParallelism();
        scheduler.setParallelism(2);
        try {
            var carriers = new CarrierThreads(scheduler);

            carriers.addSpares();
            carriers.check();

            assertEquals(8, scheduler.getParallelism());
            checkUntil(carriers, () -> scheduler.getParallelism() == 2);
        } finally {
            scheduler.setParallelism(before);
        }
    }

    private void compute(CountDownLatch started) {
        started.countDown();
        while (!done) {
            Thread.onSpinWait();
        }
    }

    private static void checkUntil(CarrierThreads carriers, BooleanSupplier condition) {
        await().atMost(1, TimeUnit.MINUTES)
                .until(() -> {
                    carriers.check();
                    return condition.getAsBoolean();
                });
    }
}
