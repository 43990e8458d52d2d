package io.trireme.node.kubelet.stats;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/** CPU rates between readings of counters. Any thread may call it. */
final class CpuRates {
    /** Two callers can read almost at once, and a shorter window would give noise. */
    private static final long WINDOW_NANOS_MIN = Duration.ofSeconds(5).toNanos();

    private static final long RETENTION_NANOS = Duration.ofMinutes(5).toNanos();

    private record Reading(long atNanos, long cpuNanos, OptionalLong nanoCores) {}

    private final LongSupplier nanoTime;
    private final Map<String, Reading> readings = new HashMap<>();

    CpuRates(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /**
     * @param key identifies the counter
     */
    synchronized CpuStats add(String key, CgroupUsage usage) {
        long now = nanoTime.getAsLong();
        Reading last = readings.get(key);
        if (last == null || usage.cpuNanos() < last.cpuNanos()) {
            readings.put(key, new Reading(now, usage.cpuNanos(), OptionalLong.empty()));
        } else if (now - last.atNanos() >= WINDOW_NANOS_MIN) {
            double cores = (double) (usage.cpuNanos() - last.cpuNanos()) / (now - last.atNanos());
            readings.put(
                    key,
                    new Reading(now, usage.cpuNanos(), OptionalLong.of(Math.round(cores * 1e9))));
        }
        return new CpuStats(usage.time(), readings.get(key).nanoCores(), usage.cpuNanos());
    }

    synchronized void dropOld() {
        long now = nanoTime.getAsLong();
        readings.values().removeIf(reading -> now - reading.atNanos() > RETENTION_NANOS);
    }
}
