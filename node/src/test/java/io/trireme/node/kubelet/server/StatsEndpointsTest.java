package io.trireme.node.kubelet.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.QueryParameters;
import io.trireme.apiserver.metrics.PrometheusText;
import io.trireme.node.kubelet.server.FakeMachine.Layout;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** From the kernel's files to the responses, for both versions of cgroups. */
@Tag("linux")
final class StatsEndpointsTest {
    private static final String CONTAINER = "/pods/0/containers/0";

    @TempDir Path root;
    private FakeMachine machine;

    private void start(Layout layout) throws IOException {
        machine = new FakeMachine(root, layout, List.of());
        machine.container(2_500_000_000L);
    }

    @AfterEach
    void close() {
        machine.close();
    }

    private JsonNode summary(String query) throws InterruptedException {
        var request =
                new ApiRequest(
                        "GET",
                        "/stats/summary",
                        QueryParameters.parse(query),
                        HttpHeaders.EMPTY,
                        new byte[0],
                        Optional.empty(),
                        "");
        var reply = new StatsEndpoints(machine.reports).stats(request, List.of("summary"));
        return Json.parse(((ApiReply.Full) reply).body());
    }

    private List<String> samples(String path) throws InterruptedException {
        var reply = (ApiReply.Full) new StatsEndpoints(machine.reports).metrics(List.of(path));
        return new String(reply.body(), UTF_8).lines().filter(l -> !l.startsWith("#")).toList();
    }

    @ParameterizedTest
    @EnumSource
    void resourceMetricsHaveTheFormThatMetricsServerReads(Layout layout) throws Exception {
        start(layout);
        machine.runtimeIsDown = true;
        assertEquals(
                """
                container_cpu_usage_seconds_total{container="main",namespace="shop",pod="web"} 2.5 1800000000000
                container_memory_working_set_bytes{container="main",namespace="shop",pod="web"} 3000 1800000000000
                container_start_time_seconds{container="main",namespace="shop",pod="web"} 1799996401
                node_cpu_usage_seconds_total 10 1800000000000
                node_memory_working_set_bytes %d 1800000000000
                pod_cpu_usage_seconds_total{namespace="shop",pod="web"} 3 1800000000000
                pod_memory_working_set_bytes{namespace="shop",pod="web"} 4000 1800000000000
                resource_scrape_error 0\
                """
                        .formatted(layout == Layout.V1 ? 8192 - 2000 : 6 * 1024),
                String.join("\n", samples("resource")));
    }

    @ParameterizedTest
    @EnumSource
    void cadvisorMetricsHaveLimitsThrottlingAndTraffic(Layout layout) throws Exception {
        start(layout);
        String container =
                "container=\"main\",id=\"/%s\",image=\"web:1\",name=\"c1\",namespace=\"shop\",pod=\"web\""
                        .formatted(layout.container);
        String sandbox =
                "container=\"\",id=\"/%s\",image=\"pause\",name=\"pause\",namespace=\"shop\",pod=\"web\""
                        .formatted(layout.pod);
        var samples = samples("cadvisor");
        """
        machine_cpu_cores 2
        machine_memory_bytes 1048576
        container_cpu_usage_seconds_total{C,cpu="total"} 2.5
        container_spec_cpu_quota{C} 50000
        container_spec_cpu_period{C} 100000
        container_cpu_cfs_throttled_periods_total{C} 4
        container_cpu_cfs_throttled_seconds_total{C} 1.5
        container_memory_working_set_bytes{C} 3000
        container_memory_rss{C} 1000
        container_memory_cache{C} 3000
        container_spec_memory_limit_bytes{C} 10000
        container_fs_reads_bytes_total{C,device="8:0"} 4096
        container_fs_writes_total{C,device="8:0"} 1
        container_fs_usage_bytes{C} 700
        container_network_receive_bytes_total{S,interface="eth0"} 100
        container_network_transmit_packets_dropped_total{S,interface="eth0"} 7
        """
                .replace("{C", "{" + container)
                .replace("{S", "{" + sandbox)
                .lines()
                .forEach(line -> assertTrue(samples.contains(line), line + " in " + samples));
        assertFalse(samples.toString().contains("interface=\"lo\""));
    }

    @Test
    void claimHasVolumeMetrics() throws Exception {
        start(Layout.V2);
        assertEquals(
                List.of(
                        "available_bytes 6",
                        "capacity_bytes 10",
                        "used_bytes 4",
                        "inodes 9",
                        "inodes_free 7",
                        "inodes_used 2"),
                PrometheusText.of(new VolumeMetrics(machine.reports.statistics()))
                        .replace("{namespace=\"shop\",persistentvolumeclaim=\"db\"}", "")
                        .lines()
                        .filter(line -> !line.startsWith("#"))
                        .map(line -> line.replace("kubelet_volume_stats_", ""))
                        .toList());
    }

    @Test
    void rateNeedsTwoReadingsAndIgnoresACounterReset() throws Exception {
        start(Layout.V2);
        String rate = CONTAINER + "/cpu/usageNanoCores";
        assertTrue(summary("").at(rate).isMissingNode());
        machine.nanos.addAndGet(10_000_000_000L);
        machine.container(7_500_000_000L);
        assertEquals(500_000_000, summary("").at(rate).asLong());
        machine.nanos.addAndGet(10_000_000_000L);
        machine.container(1000);
        assertTrue(summary("").at(rate).isMissingNode());
    }

    @Test
    void onlyCpuAndMemoryLeavesTheRestOut() throws Exception {
        start(Layout.V1);
        var summary = summary("only_cpu_and_memory=true");
        assertEquals(
                List.of("podRef", "startTime", "containers", "cpu", "memory"),
                List.copyOf(summary.at("/pods/0").propertyNames()));
        assertEquals(7000, summary.at(CONTAINER + "/memory/availableBytes").asLong());
        assertEquals(1048576 - 6192, summary.at("/node/memory/availableBytes").asLong());
        assertFalse(summary.path("node").has("fs"));
    }

    @Test
    void containerWithoutACgroupIsMeasuredByTheRuntime() throws Exception {
        machine = new FakeMachine(root, Layout.V2, List.of());
        assertEquals(42, summary("").at(CONTAINER + "/cpu/usageCoreNanoSeconds").asLong());
        assertEquals(43, summary("").at(CONTAINER + "/memory/workingSetBytes").asLong());
    }

    @Test
    void withoutTheRuntimeOnlyItsFileSystemsAreMissing() throws Exception {
        start(Layout.V1);
        assertEquals(700, summary("").at("/node/runtime/imageFs/usedBytes").asLong());
        machine.runtimeIsDown = true;
        var summary = summary("");
        assertFalse(summary.path("node").has("runtime"));
        assertFalse(summary.at(CONTAINER).has("rootfs"));
        assertEquals(
                Files.getFileStore(root).getTotalSpace(),
                summary.at("/node/fs/capacityBytes").asLong());
        assertEquals(345, summary.at("/node/rlimit/curproc").asLong());
        assertEquals(100, summary.at("/pods/0/network/rxBytes").asLong());
        assertEquals(1, summary.at("/pods/0/process_stats/process_count").asLong());
    }

    @Test
    void ephemeralStorageCountsAllocatedBlocksOnTheNodesDisk() throws Exception {
        start(Layout.V1);
        int mebibyte = 1 << 20;
        Path data = machine.write("volumes/cache/data", "x".repeat(2 * mebibyte));
        Files.createLink(data.resolveSibling("hard"), data);
        Path outside = machine.write("outside/big", "x".repeat(4 * mebibyte));
        Files.createSymbolicLink(data.resolveSibling("soft"), outside.getParent());
        try (var sparse = new RandomAccessFile(data.resolveSibling("sparse").toFile(), "rw")) {
            sparse.setLength(100L * mebibyte);
        }
        machine.write("logs/main/0.log", "x".repeat(mebibyte));
        machine.write("files/etc-hosts", "x".repeat(2 * mebibyte));
        machine.write("volumes/shm/data", "x".repeat(8 * mebibyte));
        await().untilAsserted(() -> {
            var pod = summary("").at("/pods/0");
            assertEquals(3, pod.path("volume").size());
            assertEquals(2, pod.at("/volume/1/usedBytes").asLong(0) / mebibyte);
            assertEquals(4, pod.at("/volume/1/inodesUsed").asLong(0));
            assertEquals(1, pod.at("/containers/0/logs/usedBytes").asLong(0) / mebibyte);
            assertEquals(5, pod.at("/ephemeral-storage/usedBytes").asLong(0) / mebibyte);
        });
    }
}
