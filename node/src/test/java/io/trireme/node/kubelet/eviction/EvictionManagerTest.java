package io.trireme.node.kubelet.eviction;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.node.kubelet.RecordingPods;
import io.trireme.node.kubelet.reference.FakeNode;
import io.trireme.node.kubelet.stats.ContainerStats;
import io.trireme.node.kubelet.stats.CpuStats;
import io.trireme.node.kubelet.stats.FsStats;
import io.trireme.node.kubelet.stats.MemoryStats;
import io.trireme.node.kubelet.stats.NodeStats;
import io.trireme.node.kubelet.stats.PodStats;
import io.trireme.node.kubelet.stats.RlimitStats;
import io.trireme.node.kubelet.stats.Summary;
import io.trireme.node.kubelet.stats.VolumeStats;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.BooleanSupplier;

final class EvictionManagerTest {
    private static final long MIB = 1 << 20;
    private static final Instant TIME = Instant.EPOCH;

    private final FakeNode node = new FakeNode();
    private final RecordingPods pods = new RecordingPods();
    private final List<PodStats> usage = new ArrayList<>();
    private final List<String> calls = new ArrayList<>();
    private long memoryMib = 1000;
    private long diskMib = 1000;
    private long imageDiskMib = 1000;
    private long imageDiskSizeMib = 1000;
    private long unusedImagesMib;
    private long processes;
    private int checksUntilMeasured;
    private boolean podsKnown = true;
    private SortedSet<String> conditions;

    @AfterEach
    void close() {
        node.close();
    }

    private static FsStats fs(long availableMib, long capacityMib, long usedMib) {
        return new FsStats(
                TIME, availableMib * MIB, capacityMib * MIB, usedMib * MIB, 0, 0, usedMib);
    }

    private static MemoryStats memory(long availableMib, long usedMib) {
        return new MemoryStats(
                TIME, OptionalLong.of(availableMib * MIB), 0, usedMib * MIB, 0, 0, 0);
    }

    private NodeStats stats() {
        return new NodeStats(
                "n1",
                TIME,
                List.of(),
                new CpuStats(TIME, OptionalLong.empty(), 0),
                memory(memoryMib, 1000 - memoryMib),
                Optional.empty(),
                Optional.of(fs(diskMib, 1000, 0)),
                Optional.of(fs(imageDiskMib, imageDiskSizeMib, 0)),
                Optional.of(new RlimitStats(TIME, 1000, processes)));
    }

    /** The pod uses this much memory, and has as many processes. Its volume is named v. */
    private void add(String name, String spec, long used, long layerMib, long volumeMib) {
        pods.add(name, spec);
        var container =
                new ContainerStats(
                        "a",
                        TIME,
                        Optional.empty(),
                        Optional.of(memory(0, used)),
                        Optional.of(fs(0, 0, layerMib)),
                        Optional.empty());
        usage.add(
                new PodStats(
                        "ns",
                        name,
                        name,
                        TIME,
                        List.of(container),
                        Optional.empty(),
                        container.memory(),
                        Optional.empty(),
                        List.of(new VolumeStats("v", Optional.empty(), fs(0, 0, volumeMib))),
                        Optional.of(fs(0, 0, layerMib + volumeMib)),
                        OptionalLong.of(used)));
    }

    private static String requesting(String memory, int priority) {
        return "`priority`:%d,`containers`:[{`name`:`a`,`resources`:{`requests`:{`memory`:`%s`}}}]"
                .formatted(priority, memory);
    }

    private static EvictionConfig config(
            String hard, String soft, String gracePeriod, String reclaim) {
        return EvictionConfig.parse(
                new EvictionConfig.Flags(hard, soft, gracePeriod, reclaim),
                Duration.ofSeconds(300),
                Duration.ofSeconds(20));
    }

    private void check(EvictionConfig config, int times) throws Exception {
        var host =
                new EvictionManager.Host() {
                    @Override
                    public NodeStats nodeStats() {
                        return stats();
                    }

                    @Override
                    public Summary summary() {
                        calls.add("summary");
                        return new Summary(stats(), usage);
                    }

                    @Override
                    public boolean awaitPods() {
                        return podsKnown;
                    }

                    @Override
                    public BooleanSupplier measureDirectories() {
                        calls.add("measure");
                        return () -> checksUntilMeasured-- <= 0;
                    }

                    @Override
                    public void removeUnusedImages() {
                        calls.add("images");
                        diskMib += unusedImagesMib;
                    }

                    @Override
                    public void reportPressure(SortedSet<String> reported) {
                        conditions = reported;
                    }

                    @Override
                    public void warn(String reason, String message) {
                        calls.add(reason + ": " + message);
                    }
                };
        var manager = new EvictionManager(config, node.context, pods, host);
        for (int i = 0; i < times; i++) {
            var _ = manager.check();
        }
    }

    private void check(String hard, int times) throws Exception {
        check(config(hard, "", "", ""), times);
    }

    @Test
    void healthyNodeMeasuresNoPod() throws Exception {
        add("web", requesting("1Mi", 0), 500, 0, 0);
        check(EvictionConfig.HARD_DEFAULT, 1);
        assertEquals(Set.of(), conditions);
        assertEquals(List.of(), calls);
    }

    @Test
    void memoryRanksByExcessThenPriorityThenUsageAndSparesCriticalPods() throws Exception {
        add("within", requesting("500Mi", -5), 400, 0, 0);
        add("important", requesting("1Mi", 100), 300, 0, 0);
        add("small", requesting("100Mi", 0), 110, 0, 0);
        add("large", requesting("10Mi", 0), 60, 0, 0);
        add("critical", requesting("1Mi", 2_000_000_000), 900, 0, 0);
        memoryMib = 50;
        check("memory.available<100Mi", 6);
        assertEquals(
                List.of("large 0s", "small 0s", "important 0s", "within 0s"), pods.terminated());
        assertEquals(Set.of("MemoryPressure"), conditions);
        assertEquals(
                "Warning Evicted: The node was low on resource: memory. Threshold quantity: 100Mi, available: 50Mi. Container a was using 60Mi, request is 10Mi, has larger consumption of memory. ",
                node.events.getFirst());
    }

    @Test
    void processIdsRankByPriorityThenCount() throws Exception {
        add("many-but-important", requesting("0", 1), 500, 0, 0);
        add("none", requesting("0", 0), 0, 0, 0);
        add("some", requesting("0", 0), 20, 0, 0);
        processes = 950;
        check(config("", "pid.available<10%", "pid.available=0s", ""), 3);
        assertEquals(List.of("some 20s", "none 20s", "many-but-important 20s"), pods.terminated());
        assertEquals(Set.of("PIDPressure"), conditions);
    }

    @Test
    void unusedImagesGoBeforeAnyPod() throws Exception {
        add("web", requesting("0", 0), 0, 100, 100);
        diskMib = 50;
        unusedImagesMib = 100;
        check("nodefs.available<10%", 3);
        assertEquals(
                List.of(
                        "measure",
                        "EvictionThresholdMet: Attempting to reclaim ephemeral-storage",
                        "images"),
                calls);
        assertEquals(List.of("remove containers"), pods.calls);
        assertEquals(Set.of("DiskPressure"), conditions);
    }

    @ParameterizedTest
    @CsvSource({"memory,''", "nodefs,images"})
    void restartedKubeletEvictsNoPodUntilItKnowsAll(String resource, String reclaimed)
            throws Exception {
        add("first-to-sync", requesting("0", 0), 1, 1, 1);
        memoryMib = 50;
        diskMib = 50;
        podsKnown = false;

        check(resource + ".available<10%", 1);

        assertEquals(List.of(), pods.terminated());
        assertEquals(reclaimed, String.join(" ", calls));
        assertEquals(1, conditions.size());
    }

    @ParameterizedTest
    @CsvSource({"5,0", "6,1"})
    void noPodIsEvictedForDiskSpaceUntilTheDirectoriesAreMeasured(int checks, int evictions)
            throws Exception {
        add("web", requesting("0", 0), 0, 1, 1);
        diskMib = 50;
        checksUntilMeasured = 5;

        check("nodefs.available<10%", checks);

        assertEquals(evictions, pods.terminated().size());
        assertEquals(1, Collections.frequency(calls, "measure"));
        assertEquals(Set.of("DiskPressure"), conditions);
    }

    @ParameterizedTest
    @CsvSource({"nodefs,volume,false", "imagefs,layer,true"})
    void separateFileSystemCountsOnlyWhatItHolds(String fs, String victim, boolean removesImages)
            throws Exception {
        add("layer", requesting("0", 0), 0, 100, 10);
        add("volume", requesting("0", 0), 0, 10, 100);
        imageDiskSizeMib = 2000;
        diskMib = 1;
        imageDiskMib = 1;
        check(fs + ".available<10%", 1);
        assertEquals(List.of(victim + " 0s"), pods.terminated());
        assertEquals(removesImages, calls.contains("images"));
    }

    @Test
    void podsAboveTheirStorageLimitsAreEvictedWithoutPressure() throws Exception {
        String limited = "{`name`:`%s`,`resources`:{`limits`:{`ephemeral-storage`:`10Mi`}}}";
        String sized = "`volumes`:[{`name`:`v`,`emptyDir`:{`sizeLimit`:`5Mi`}}]";
        add("volume", sized, 0, 0, 6);
        add("pod", "`containers`:[" + limited.formatted("a") + "]", 0, 6, 6);
        add(
                "container",
                "`containers`:[" + limited.formatted("a") + "," + limited.formatted("b") + "]",
                0,
                11,
                0);
        add("exact", sized + ",`containers`:[" + limited.formatted("a") + "]", 0, 5, 5);
        add("overhead", "`overhead`:{`ephemeral-storage`:`1Mi`}", 0, 6, 6);
        add("critical", sized + ",`priorityClassName`:`system-node-critical`", 0, 0, 6);
        check("", 1);
        assertEquals(
                List.of(
                        "Warning Evicted: Usage of EmptyDir volume \"v\" exceeds the limit \"5Mi\". ",
                        "Warning Evicted: Pod ephemeral local storage usage exceeds the total limit of containers 10Mi. ",
                        "Warning Evicted: Container a exceeded its local ephemeral storage limit \"10Mi\". "),
                node.events);
    }

    /** Each step is {@code SECONDS:AVAILABLE}; its result is P for pressure and E for eviction. */
    @ParameterizedTest
    @CsvSource({
        "0:150 59:150 60:150, P P PE",
        "0:150 50:200 70:150 129:150, P P P P",
        "0:99 10:149 20:150, PE PE P",
        "0:150 299:900 300:900, P P -"
    })
    void gracePeriodMinimumReclaimAndTransitionPeriod(String steps, String results) {
        var tracker =
                new PressureTracker(
                        config(
                                "memory.available<100Mi",
                                "memory.available<20%",
                                "memory.available=1m",
                                "memory.available=50Mi"));
        var seen = new ArrayList<String>();
        for (String step : steps.split(" ", -1)) {
            String[] parts = step.split(":", 2);
            memoryMib = Long.parseLong(parts[1]);
            tracker.observe(stats(), Duration.ofSeconds(Long.parseLong(parts[0])));
            seen.add(
                    (tracker.conditions().isEmpty() ? "-" : "P")
                            + (tracker.findDue().isPresent() ? "E" : ""));
        }
        assertEquals(results, String.join(" ", seen));
    }

    @Test
    void zeroAndHundredPercentDisableAThreshold() {
        assertEquals(
                List.of(),
                config("nodefs.available<0%,imagefs.available<100%", "", "", "").thresholds());
    }
}
