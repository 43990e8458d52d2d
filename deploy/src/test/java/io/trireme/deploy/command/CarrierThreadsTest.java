package io.trireme.deploy.command;

import static org.junit.jupiter.api.Assertions.assertTrue;

import jdk.management.VirtualThreadSchedulerMXBean;

import org.junit.jupiter.api.Test;

import java.lang.management.ManagementFactory;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

class CarrierThreadsTest {
    private volatile boolean done;

    @Test
    void computationsOnTwoCoresDoNotWaitForEachOther() throws Exception {
        var scheduler = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
        int before = scheduler.getParallelism();
        scheduler.setParallelism(2);
        try {
            CarrierThreads.raiseToMinimum();

            for (int i = 0; i < 5; i++) {
                var started = new CountDownLatch(1);
                Thread.ofVirtual().start(() -> compute(started));
                assertTrue(started.await(1, TimeUnit.MINUTES), "computation " + i);
            }
        } finally {
            done = true;
            scheduler.setParallelism(before);
        }
    }

    private void compute(CountDownLatch started) {
        started.countDown();
        while (!done) {
            Thread.onSpinWait();
        }
    }
}
