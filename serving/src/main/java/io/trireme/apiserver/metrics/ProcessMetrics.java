package io.trireme.apiserver.metrics;

import com.sun.management.UnixOperatingSystemMXBean;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** This process and its JVM, under the names of Prometheus' own clients where they have one. */
final class ProcessMetrics implements MetricSource {
    private static final double NANOS_PER_SECOND = 1e9;

    /** What Linux says of this process; other systems have no such file. */
    private static final Path STATUS = Path.of("/proc/self/status");

    @Override
    public void print(PrometheusText text) {
        jvm(text);
        value(
                text,
                "process_start_time_seconds",
                "gauge",
                (double) ManagementFactory.getRuntimeMXBean().getStartTime() / 1000);
        if (ManagementFactory.getOperatingSystemMXBean()
                instanceof UnixOperatingSystemMXBean unix) {
            value(
                    text,
                    "process_cpu_seconds_total",
                    "counter",
                    (double) unix.getProcessCpuTime() / NANOS_PER_SECOND);
            value(text, "process_open_fds", "gauge", (double) unix.getOpenFileDescriptorCount());
            value(text, "process_max_fds", "gauge", (double) unix.getMaxFileDescriptorCount());
        }
        if (Files.exists(STATUS)) {
            memory(text);
        }
    }

    private static void jvm(PrometheusText text) {
        var memory = ManagementFactory.getMemoryMXBean();
        var heap = memory.getHeapMemoryUsage();
        value(text, "jvm_memory_heap_used_bytes", "gauge", (double) heap.getUsed());
        value(text, "jvm_memory_heap_max_bytes", "gauge", (double) heap.getMax());
        value(
                text,
                "jvm_memory_nonheap_used_bytes",
                "gauge",
                (double) memory.getNonHeapMemoryUsage().getUsed());
        value(
                text,
                "jvm_threads_current",
                "gauge",
                (double) ManagementFactory.getThreadMXBean().getThreadCount());
        double collectedMillis = 0;
        for (var collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            collectedMillis += (double) Math.max(0, collector.getCollectionTime());
        }
        value(text, "jvm_gc_collection_seconds_total", "counter", collectedMillis / 1000);
    }

    private static void memory(PrometheusText text) {
        List<String> status;
        try {
            status = Files.readAllLines(STATUS);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        value(text, "process_resident_memory_bytes", "gauge", bytes(status, "VmRSS:"));
        value(text, "process_virtual_memory_bytes", "gauge", bytes(status, "VmSize:"));
    }

    /** Of a line like {@code VmRSS: 1234 kB}. */
    private static double bytes(List<String> status, String key) {
        return status.stream()
                .filter(line -> line.startsWith(key))
                .mapToDouble(line -> 1024 * Double.parseDouble(line.replaceAll("\\D", "")))
                .findFirst()
                .orElse(Double.NaN);
    }

    private static void value(PrometheusText text, String name, String type, double value) {
        text.head(name, "", type);
        text.sample(name, List.of(), List.of(), value);
    }
}
