package io.trireme.benchmarks.kubernetes;

import io.trireme.benchmarks.ProcessMemory;
import io.trireme.benchmarks.api.Calls;
import io.trireme.benchmarks.api.HttpConnections;
import io.trireme.benchmarks.api.ListTimes;
import io.trireme.benchmarks.api.NumberedObjects;
import io.trireme.benchmarks.api.WatchLoad;
import io.trireme.benchmarks.controlplane.MeasuredControlPlane;
import io.trireme.benchmarks.etcd.StoreClient;
import io.trireme.benchmarks.kubernetes.Meter.Work;
import io.trireme.benchmarks.load.ClosedLoop;
import io.trireme.benchmarks.load.Medians;
import io.trireme.benchmarks.load.PhaseResult;
import io.trireme.benchmarks.scheduling.PodWorkload;
import io.trireme.benchmarks.scheduling.SchedulingClient;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.LongAdder;

/**
 * The load of each row on one control plane, which it owns. Connecting and creating what a row
 * needs are not measured. A failed request throws.
 */
final class Loads implements AutoCloseable {
    private static final int CLIENTS = 64;
    private static final int LISTS_PER_SERVER = 2;
    private static final int CHANGES_PER_SECOND = 100;
    private static final Duration LEAD = Duration.ofMillis(500);
    private static final String CREATED = "created";
    private static final String LISTED = "listed";

    private final MeasuredControlPlane controlPlane;
    private final Sizes sizes;
    private final StoreClient store;
    private final SchedulingClient scheduling;
    private final NumberedObjects configMaps = NumberedObjects.configMaps(CREATED);
    private final NumberedObjects pods = NumberedObjects.pods(CREATED);
    private final NumberedObjects listed = NumberedObjects.pods(LISTED);
    private boolean hasNodes;

    private Loads(MeasuredControlPlane controlPlane, Sizes sizes) throws IOException {
        this.controlPlane = controlPlane;
        this.sizes = sizes;
        this.store = new StoreClient(controlPlane.pki(), controlPlane.storePorts());
        this.scheduling = new SchedulingClient(controlPlane, sizes.nodes());
    }

    /** Creates the namespaces. Closes the control plane if that fails. */
    static Loads open(MeasuredControlPlane controlPlane, Sizes sizes)
            throws IOException, InterruptedException {
        try (var connection = HttpConnections.open(controlPlane, 1)) {
            for (String namespace : List.of("default", CREATED, LISTED)) {
                NumberedObjects.createNamespace(connection, namespace);
            }
            return new Loads(controlPlane, sizes);
        } catch (IOException | InterruptedException | RuntimeException e) {
            controlPlane.close();
            throw e;
        }
    }

    MeasuredControlPlane controlPlane() {
        return controlPlane;
    }

    /** Creates ConfigMaps for a time, and returns how many a second. */
    double createConfigMapsFor(Duration length) throws IOException, InterruptedException {
        try (var connections = HttpConnections.open(controlPlane, CLIENTS)) {
            return closedLoop(CLIENTS, Duration.ZERO, length, configMaps.create(connections))
                    .value();
        }
    }

    /** Runs the code of a create without adding objects, and returns the creates a second. */
    double dryRunPodCreates() throws IOException, InterruptedException {
        try (var connections = HttpConnections.open(controlPlane, CLIENTS)) {
            return closedLoop(CLIENTS, Duration.ZERO, sizes.length(), pods.dryRun(connections))
                    .value();
        }
    }

    /** Creates the ConfigMaps that the other side has more of. */
    void catchUpWith(Loads other) throws IOException, InterruptedException {
        try (var connections = HttpConnections.open(controlPlane, CLIENTS)) {
            configMaps.growTo(connections, other.configMaps.count());
        }
    }

    Sample measure(Row row, Meter meter)
            throws IOException, InterruptedException, ExecutionException {
        return switch (row) {
            case CONFIGMAP -> create(configMaps, meter);
            case POD -> create(pods, meter);
            case GET -> get(meter);
            case LIST -> list(meter);
            case WATCH -> watch(meter);
            case SCHEDULE -> schedule(meter);
            case PUT_1 -> closedLoop(1, store.puts(), meter);
            case PUT_64 -> closedLoop(CLIENTS, store.puts(), meter);
            case PUT_1000 -> closedLoop(1_000, store.puts(), meter);
            case RANGE -> closedLoop(1_000, store.ranges(), meter);
            case MEMORY -> memory();
        };
    }

    private Sample create(NumberedObjects objects, Meter meter)
            throws IOException, InterruptedException, ExecutionException {
        try (var connections = HttpConnections.open(controlPlane, CLIENTS)) {
            return meter.measure(
                    () -> {
                        long start = System.nanoTime();
                        objects.growTo(connections, objects.count() + sizes.creates());
                        return new Work(
                                sizes.creates() * 1e9 / (System.nanoTime() - start),
                                sizes.creates());
                    });
        }
    }

    private Sample get(Meter meter) throws IOException, InterruptedException, ExecutionException {
        try (var connections = HttpConnections.open(controlPlane, CLIENTS)) {
            listed.growTo(connections, 1);
            return closedLoop(CLIENTS, new Calls(connections).get(listed.path(0)), meter);
        }
    }

    private Sample list(Meter meter) throws IOException, InterruptedException, ExecutionException {
        try (var connections = HttpConnections.open(controlPlane, CLIENTS)) {
            int last = sizes.listed() - 1;
            // The last pod is created alone, so that it has the highest resourceVersion.
            listed.growTo(connections, last);
            listed.growTo(connections, sizes.listed());
            // With a resourceVersion kube-apiserver uses its watch cache, whatever etcd it has.
            String path = listed.path() + "?resourceVersion=" + listed.version(connections, last);
            int count = LISTS_PER_SERVER * controlPlane.apiServers().size();
            return meter.measure(
                    () -> {
                        var lists = new ArrayList<ListTimes>();
                        for (int connection = 0; connection < count; connection++) {
                            lists.add(
                                    ListTimes.take(
                                            connections, connection, path, "application/json"));
                        }
                        return new Work(Medians.of(lists, ListTimes::allMillis), count);
                    });
        }
    }

    private Sample watch(Meter meter) throws IOException, InterruptedException, ExecutionException {
        String version;
        try (var writer = HttpConnections.open(controlPlane, 1)) {
            version = WatchLoad.writeObjects(writer);
        }
        try (var watchers = HttpConnections.open(controlPlane, sizes.watchers())) {
            var load = new WatchLoad(watchers);
            load.open(version);
            try (var writers = HttpConnections.open(controlPlane, CLIENTS)) {
                return meter.measure(
                        () -> {
                            var result = load.run(writers, CHANGES_PER_SECOND, sizes.length());
                            return new Work(result.latencies().millis(0.99), result.changes());
                        });
            }
        }
    }

    private Sample schedule(Meter meter)
            throws IOException, InterruptedException, ExecutionException {
        if (!hasNodes) {
            scheduling.prepare();
            hasNodes = true;
        }
        return meter.measure(
                () -> {
                    var round = scheduling.schedule(PodWorkload.PLAIN, sizes.scheduled());
                    return new Work(round.bound().toNanos() / 1e9, sizes.scheduled());
                });
    }

    private Sample memory() throws IOException {
        double mebibytes = 0;
        for (ProcessHandle process : controlPlane.processes()) {
            mebibytes += ProcessMemory.of(process.pid()).rssMiB();
        }
        return new Sample(mebibytes, Optional.empty());
    }

    private Sample closedLoop(int clients, ClosedLoop.Call call, Meter meter)
            throws IOException, InterruptedException, ExecutionException {
        return meter.measure(() -> closedLoop(clients, LEAD, sizes.length(), call));
    }

    private static Work closedLoop(
            int clients, Duration lead, Duration length, ClosedLoop.Call call)
            throws InterruptedException {
        var sent = new LongAdder();
        PhaseResult result =
                ClosedLoop.run(
                        clients,
                        lead,
                        length,
                        (client, end) -> {
                            sent.increment();
                            call.send(client, end);
                        });
        if (result.errors() > 0) {
            throw new IllegalStateException(result.errors() + " of " + sent + " requests failed");
        }
        return new Work(result.perSecond(), sent.sum());
    }

    @Override
    public void close() throws IOException {
        scheduling.close();
        store.close();
        controlPlane.close();
    }
}
