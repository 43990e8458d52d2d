package io.trireme.node.kubelet.server;

import io.trireme.apiserver.metrics.MetricSource;
import io.trireme.apiserver.metrics.PrometheusText;
import io.trireme.node.kubelet.stats.CgroupDetails;
import io.trireme.node.kubelet.stats.CgroupSample;
import io.trireme.node.kubelet.stats.CgroupUsage;
import io.trireme.node.kubelet.stats.FsStats;
import io.trireme.node.kubelet.stats.MachineSample;
import io.trireme.node.kubelet.stats.NetworkStats;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** {@code /metrics/cadvisor}: the series of cAdvisor that dashboards use, with its labels. */
final class CadvisorMetrics implements MetricSource {
    private static final List<String> LABELS =
            List.of("container", "id", "image", "name", "namespace", "pod");

    /** cAdvisor reports a pod's traffic on its sandbox, and queries ask for {@code image!=""}. */
    private static final String SANDBOX = "pause";

    private record Sample(List<String> labels, List<String> values, double value) {}

    /** The samples of one name must follow each other. */
    private final Map<String, List<Sample>> families = new LinkedHashMap<>();

    /** The labels of some samples. */
    private final class Series {
        private final List<String> labels;
        private final List<String> values;

        Series(List<String> labels, List<String> values) {
            this.labels = labels;
            this.values = values;
        }

        Series with(String label, String value) {
            var series = new Series(new ArrayList<>(labels), new ArrayList<>(values));
            series.labels.add(label);
            series.values.add(value);
            return series;
        }

        void add(String name, long value) {
            add(name, (double) value);
        }

        void addSeconds(String name, long nanos) {
            add(name, nanos / 1e9);
        }

        private void add(String name, double value) {
            families.computeIfAbsent(name, _ -> new ArrayList<>())
                    .add(new Sample(labels, values, value));
        }
    }

    CadvisorMetrics(MachineSample machine) {
        var unlabelled = new Series(List.of(), List.of());
        unlabelled.add("machine_cpu_cores", machine.cores());
        unlabelled.add("machine_memory_bytes", machine.memoryBytes());
        for (CgroupSample cgroup : machine.cgroups()) {
            var owner = cgroup.owner();
            Series series = series(cgroup, owner.image(), owner.containerId());
            series.add("container_start_time_seconds", cgroup.startTime().getEpochSecond());
            series.add("container_last_seen", cgroup.usage().time().getEpochSecond());
            series.add("container_threads", cgroup.details().threads());
            addCpu(series, cgroup.usage(), cgroup.details().cpu());
            addMemory(series, cgroup.usage(), cgroup.details());
            cgroup.details().devices().forEach(io -> addIo(series.with("device", io.device()), io));
            cgroup.fs().ifPresent(fs -> addFs(series, fs));
            Series network = owner.pod().isEmpty() ? series : series(cgroup, SANDBOX, SANDBOX);
            cgroup.network().ifPresent(found -> addNetwork(network, found));
        }
    }

    private Series series(CgroupSample cgroup, String image, String name) {
        var owner = cgroup.owner();
        return new Series(
                LABELS,
                List.of(
                        owner.container(),
                        cgroup.id(),
                        image,
                        name,
                        owner.namespace(),
                        owner.pod()));
    }

    private static void addCpu(Series series, CgroupUsage usage, CgroupDetails.Cpu cpu) {
        series.with("cpu", "total")
                .addSeconds("container_cpu_usage_seconds_total", usage.cpuNanos());
        series.addSeconds("container_cpu_user_seconds_total", cpu.userNanos());
        series.addSeconds("container_cpu_system_seconds_total", cpu.systemNanos());
        series.add("container_spec_cpu_shares", cpu.shares());
        series.add("container_spec_cpu_period", cpu.periodMicros());
        if (cpu.quotaMicros().isPresent()) {
            var throttling = cpu.throttling();
            series.add("container_spec_cpu_quota", cpu.quotaMicros().getAsLong());
            series.add("container_cpu_cfs_periods_total", throttling.periods());
            series.add("container_cpu_cfs_throttled_periods_total", throttling.throttledPeriods());
            series.addSeconds(
                    "container_cpu_cfs_throttled_seconds_total", throttling.throttledNanos());
        }
    }

    private static void addMemory(Series series, CgroupUsage usage, CgroupDetails details) {
        series.add("container_memory_usage_bytes", usage.usageBytes());
        series.add("container_memory_working_set_bytes", usage.workingSetBytes());
        series.add("container_memory_rss", usage.rssBytes());
        series.add("container_memory_cache", usage.cacheBytes());
        series.add("container_memory_swap", details.swapBytes());
        series.add("container_spec_memory_limit_bytes", usage.limitBytes().orElse(0));
        series.add("container_oom_events_total", details.oomKills());
        Series faults = series.with("scope", "container");
        String name = "container_memory_failures_total";
        faults.with("failure_type", "pgfault").add(name, usage.pageFaults());
        faults.with("failure_type", "pgmajfault").add(name, usage.majorPageFaults());
    }

    private static void addIo(Series series, CgroupDetails.DeviceIo io) {
        series.add("container_fs_reads_total", io.reads());
        series.add("container_fs_writes_total", io.writes());
        series.add("container_fs_reads_bytes_total", io.readBytes());
        series.add("container_fs_writes_bytes_total", io.writtenBytes());
    }

    private static void addFs(Series series, FsStats fs) {
        series.add("container_fs_usage_bytes", fs.usedBytes());
        series.add("container_fs_limit_bytes", fs.capacityBytes());
        series.add("container_fs_inodes_free", fs.inodesFree());
        series.add("container_fs_inodes_total", fs.inodes());
    }

    private static void addNetwork(Series series, NetworkStats network) {
        for (var one : network.interfaces()) {
            Series labelled = series.with("interface", one.name());
            addTraffic(labelled, "container_network_receive", one.received());
            addTraffic(labelled, "container_network_transmit", one.transmitted());
        }
    }

    private static void addTraffic(Series series, String prefix, NetworkStats.Counters counters) {
        series.add(prefix + "_bytes_total", counters.bytes());
        series.add(prefix + "_packets_total", counters.packets());
        series.add(prefix + "_errors_total", counters.errors());
        series.add(prefix + "_packets_dropped_total", counters.dropped());
    }

    @Override
    public void print(PrometheusText text) {
        families.forEach((name, samples) -> {
            boolean counter = name.endsWith("_total") && !name.equals("container_fs_inodes_total");
            text.head(name, "", counter ? "counter" : "gauge");
            samples.forEach(one -> text.sample(name, one.labels(), one.values(), one.value()));
        });
    }
}
