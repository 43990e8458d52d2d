package io.trireme.node.kubelet.server;

import io.trireme.apiserver.metrics.MetricSource;
import io.trireme.apiserver.metrics.PrometheusText;
import io.trireme.node.kubelet.stats.CpuStats;
import io.trireme.node.kubelet.stats.MemoryStats;
import io.trireme.node.kubelet.stats.Summary;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** {@code /metrics/resource}. metrics-server ignores a usage sample without a timestamp. */
record ResourceMetrics(Summary summary) implements MetricSource {
    private record Row(
            List<String> labelValues,
            Instant startTime,
            Optional<CpuStats> cpu,
            Optional<MemoryStats> memory) {}

    @Override
    public void print(PrometheusText text) {
        var pods = new ArrayList<Row>();
        var containers = new ArrayList<Row>();
        for (var pod : summary.pods()) {
            var names = List.of(pod.namespace(), pod.name());
            pods.add(new Row(names, pod.startTime(), pod.cpu(), pod.memory()));
            for (var one : pod.containers()) {
                names = List.of(one.name(), pod.namespace(), pod.name());
                containers.add(new Row(names, one.startTime(), one.cpu(), one.memory()));
            }
        }
        var containerLabels = List.of("container", "namespace", "pod");
        printUsage(text, "container", containerLabels, containers);
        String started = "container_start_time_seconds";
        text.head(started, "Start time of the container, in seconds since the epoch.", "gauge");
        for (Row row : containers) {
            text.sample(
                    started,
                    containerLabels,
                    row.labelValues(),
                    row.startTime().toEpochMilli() / 1e3);
        }
        var node = summary.node();
        var nodeRow =
                new Row(
                        List.of(),
                        node.startTime(),
                        Optional.of(node.cpu()),
                        Optional.of(node.memory()));
        printUsage(text, "node", List.of(), List.of(nodeRow));
        printUsage(text, "pod", List.of("namespace", "pod"), pods);
        text.head("resource_scrape_error", "1 if the usage could not be read.", "gauge");
        text.sample("resource_scrape_error", List.of(), List.of(), 0);
    }

    private static void printUsage(
            PrometheusText text, String subject, List<String> labels, List<Row> rows) {
        String cpuName = subject + "_cpu_usage_seconds_total";
        text.head(cpuName, "CPU time used by the " + subject + ", in core-seconds.", "counter");
        for (Row row : rows) {
            if (row.cpu().isPresent()) {
                CpuStats cpu = row.cpu().get();
                double seconds = cpu.usageCoreNanoSeconds() / 1e9;
                text.sample(cpuName, labels, row.labelValues(), seconds, cpu.time());
            }
        }
        String memoryName = subject + "_memory_working_set_bytes";
        text.head(memoryName, "Working set of the " + subject + ", in bytes.", "gauge");
        for (Row row : rows) {
            if (row.memory().isPresent()) {
                MemoryStats memory = row.memory().get();
                double bytes = (double) memory.workingSetBytes();
                text.sample(memoryName, labels, row.labelValues(), bytes, memory.time());
            }
        }
    }
}
