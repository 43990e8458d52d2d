package io.trireme.deploy.memory;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.ThreadMXBean;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

import javax.management.JMException;
import javax.management.ObjectName;

/**
 * Shrinks the heap and trims the native heap when {@link ReleaseSchedule} says so.
 *
 * <p>G1 shrinks only at the end of a marking cycle, and an idle server starts none. Its periodic
 * cycles are concurrent, so they do not pause the server as a full collection would. They and the
 * tighter heap apply only during a release: otherwise they would mark a large heap again and again
 * while idle, and shrink and grow it under load.
 */
public final class IdleMemory {
    private static final Logger log = LoggerFactory.getLogger(IdleMemory.class);
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    /**
     * A release checks this often in an interval for new work, which its collections would slow.
     */
    private static final int RELEASE_CHECKS = 40;

    private final HotSpotDiagnosticMXBean vm =
            ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    private final Map<String, String> releasing = new LinkedHashMap<>();
    private final Map<String, String> normal;

    IdleMemory() {
        // The minimum may never exceed the maximum, so they are restored in the reverse order.
        releasing.put("MinHeapFreeRatio", "0");
        releasing.put("MaxHeapFreeRatio", "25");
        releasing.put("G1PeriodicGCInterval", "3000");
        var before = new LinkedHashMap<String, String>();
        releasing.keySet().forEach(name -> before.put(name, vm.getVMOption(name).getValue()));
        normal = before.reversed();
    }

    /** Starts a daemon thread that runs as long as the process. */
    public static void start() {
        Thread.ofVirtual().name("idle-memory").start(() -> new IdleMemory().run());
    }

    private void run() {
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        var schedule = new ReleaseSchedule();
        boolean active = false;
        try {
            while (true) {
                if (active) {
                    awaitWork(schedule, threads);
                } else {
                    Thread.sleep(INTERVAL);
                }
                boolean wanted = schedule.next(threads.getTotalThreadAllocatedBytes());
                if (wanted && !active) {
                    beginRelease();
                } else if (active && !wanted) {
                    endRelease();
                }
                active = wanted;
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (JMException | RuntimeException e) {
            log.atWarn().setCause(e).log("cannot return idle memory to the operating system");
        }
    }

    /** Returns after an interval at the latest. */
    private static void awaitWork(ReleaseSchedule schedule, ThreadMXBean threads)
            throws InterruptedException {
        for (int check = 0; check < RELEASE_CHECKS; check++) {
            Thread.sleep(INTERVAL.dividedBy(RELEASE_CHECKS));
            if (schedule.isBusy(threads.getTotalThreadAllocatedBytes())) {
                return;
            }
        }
    }

    void beginRelease() throws JMException {
        ManagementFactory.getPlatformMBeanServer()
                .invoke(
                        new ObjectName("com.sun.management:type=DiagnosticCommand"),
                        "systemTrimNativeHeap",
                        null,
                        null);
        releasing.forEach(vm::setVMOption);
    }

    void endRelease() {
        normal.forEach(vm::setVMOption);
    }
}
