package io.trireme.benchmarks.against;

import io.trireme.benchmarks.ProcessMemory;
import io.trireme.benchmarks.api.ServerVm;
import io.trireme.benchmarks.controlplane.MeasuredControlPlane;
import io.trireme.benchmarks.controlplane.TriremeControlPlane;
import io.trireme.chaostests.cluster.TriremeScript;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** One build's cluster during one run. Each cost is the sum of its three servers. */
final class MeasuredBuild implements AutoCloseable {
    private final TriremeScript script;
    private final JvmThreadTimes threads = new JvmThreadTimes();
    private final List<ServerVm> vms = new ArrayList<>();
    private final Map<Cost, Double> lastReading = new EnumMap<>(Cost.class);
    private MeasuredControlPlane cluster;
    private SlicedLoads loads;
    private SlicedLoads.Slices slices;

    MeasuredBuild(TriremeScript script) {
        this.script = script;
    }

    Map<Cost, Double> start(Path parent, int secrets) throws IOException, InterruptedException {
        long began = System.nanoTime();
        cluster = TriremeControlPlane.start(script, parent);
        var costs =
                Map.of(
                        Cost.ELAPSED,
                        (System.nanoTime() - began) / 1e6,
                        Cost.START_CPU,
                        (double) cluster.cpuTime().toMillis(),
                        Cost.RESIDENT,
                        ProcessMemory.residentMiB(cluster.processes()));
        loads = new SlicedLoads(cluster, secrets);
        return costs;
    }

    /** Returns the most slices that the row may have. */
    int prepare(Scenario row) throws IOException, InterruptedException {
        attach();
        slices = loads.prepare(row);
        return slices.slicesMax();
    }

    private void attach() throws IOException {
        if (vms.isEmpty()) {
            for (ProcessHandle server : cluster.processes()) {
                vms.add(ServerVm.of(server));
            }
        }
    }

    Map<Cost, Double> runSlice() throws InterruptedException {
        long began = System.nanoTime();
        slices.work().run(slices.operations());
        return Map.of(Cost.ELAPSED, (System.nanoTime() - began) / 1e6 / slices.operations());
    }

    /** The costs since the last call, for each operation of one slice. */
    Map<Cost, Double> readCosts() throws IOException {
        double allocated = vms.stream().mapToLong(ServerVm::allocatedBytes).sum() / 1024.0;
        threads.update(cluster.processes());
        var reading =
                Map.of(
                        Cost.CPU,
                        cluster.cpuTime().toMillis() - threads.compilerMillis(),
                        Cost.COLLECTOR,
                        threads.collectorMillis(),
                        Cost.COMPILERS,
                        threads.compilerMillis(),
                        Cost.ALLOCATED,
                        allocated);
        var costs = new EnumMap<>(reading);
        costs.replaceAll((cost, total) ->
                (total - lastReading.getOrDefault(cost, 0.0)) / slices.operations());
        lastReading.putAll(reading);
        return costs;
    }

    Map<Cost, Double> memory() throws IOException {
        // First, because the full collection shrinks the heap.
        double resident = ProcessMemory.residentMiB(cluster.processes());
        attach();
        double live = vms.stream().mapToDouble(ServerVm::liveHeapBytes).sum() / (1 << 20);
        return Map.of(Cost.RESIDENT, resident, Cost.LIVE_HEAP, live);
    }

    @Override
    public void close() throws IOException {
        try (var _ = cluster;
                var _ = loads) {
            for (ServerVm vm : vms) {
                vm.close();
            }
        }
    }
}
