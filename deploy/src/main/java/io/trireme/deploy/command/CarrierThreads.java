package io.trireme.deploy.command;

import jdk.management.VirtualThreadSchedulerMXBean;

import java.lang.management.ManagementFactory;

/**
 * The number of carrier threads of a server, or of hollow nodes. Virtual threads are not preempted,
 * so on two cores two long computations would delay every request, {@code /readyz} too. With more
 * carriers than cores, the kernel shares the time between them.
 */
final class CarrierThreads {
    private static final int COUNT_MIN = 8;

    private CarrierThreads() {}

    /** Applies to the whole process, unless the operator has chosen a number. */
    static void raiseToMinimum() {
        if (System.getProperty("jdk.virtualThreadScheduler.parallelism") == null) {
            var scheduler = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
            scheduler.setParallelism(Math.max(COUNT_MIN, scheduler.getParallelism()));
        }
    }
}
