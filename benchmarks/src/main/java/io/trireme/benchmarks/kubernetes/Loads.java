package io.trireme.benchmarks.kubernetes;

import io.trireme.benchmarks.ProcessMemory;
import io.trireme.benchmarks.api.Calls;
import io.trireme.benchmarks.api.HttpConnections;
import io.trireme.benchmarks.api.NumberedObjects;
import io.trireme.benchmarks.api.TimedList;
import io.trireme.benchmarks.api.WatchLoad;
import io.trireme.benchmarks.controlplane.MeasuredControlPlane;
import io.trireme.benchmarks.etcd.StoreClient;
import io.trireme.benchmarks.kubernetes.Meter.Work;
import io.trireme.benchmarks.load.ClosedLoop;
import io.trireme.benchmarks.load.Medians;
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
    private static final int PODS_PER_NODE_MAX = 100;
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
    private int bound;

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

    private HttpConnections connect() throws IOException, InterruptedException {
        return HttpConnections.open(controlPlane, CLIENTS);
    }

    Sample measure(Row row, Meter meter)
            throws IOException, InterruptedException, ExecutionException {
        // Wait before connecting: kube-apiserver closes a new connection that is silent for 32 s.
        meter.awaitIdleSide();
        return switch (row) {
            case CONFIGMAP_PROTOBUF -> create(configMaps, meter);
            case POD_PROTOBUF -> create(pods, meter);
            case GET_PROTOBUF -> get(meter);
            case LIST_PROTOBUF -> list(meter);
            case WATCH_PROTOBUF -> watch(meter);
            case NODES -> meter.measure(this::createNodes);
            case SCHEDULE -> schedule(meter);
            case DROPPED_EVENTS -> droppedEvents();
            case PUT_1 -> closedLoop(1, store.puts(), meter);
            case CONTROLLERS, IDLE_CPU, IDLE_MEMORY, IDLE_WRITES ->
                    throw new IllegalArgumentException(row + " has no load");
            case FIRST_PUT_64, PUT_64 -> closedLoop(CLIENTS, store.puts(), meter);
            case PUT_1000 -> closedLoop(1_000, store.puts(), meter);
            case RANGE -> closedLoop(1_000, store.ranges(), meter);
            case MEMORY ->
                    new Sample(
                            ProcessMemory.residentMiB(controlPlane.processes()), Optional.empty());
            case OBJECTS ->
                    new Sample(
                            configMaps.count() + pods.count() + listed.count() + bound,
                            Optional.empty());
        };
    }

    private Sample create(NumberedObjects objects, Meter meter)
            throws IOException, InterruptedException, ExecutionException {
        try (var connections = connect()) {
            return closedLoop(CLIENTS, objects.create(connections), meter);
        }
    }

    private Sample get(Meter meter) throws IOException, InterruptedException, ExecutionException {
        try (var connections = connect()) {
            listed.growTo(connections, 1);
            return closedLoop(CLIENTS, new Calls(connections).get(listed.path(0)), meter);
        }
    }

    private Sample list(Meter meter) throws IOException, InterruptedException, ExecutionException {
        try (var connections = connect()) {
            int last = sizes.listed() - 1;
            // The last pod is created alone, so that it has the highest resourceVersion.
            listed.growTo(connections, last);
            listed.growTo(connections, sizes.listed());
            // With a resourceVersion kube-apiserver uses its watch cache, whatever etcd it has.
            String path = listed.path() + "?resourceVersion=" + listed.version(connections, last);
            int servers = controlPlane.apiServers().size();
            return meter.measure(() -> {
                var lists = new ArrayList<Double>();
                long end = System.nanoTime() + sizes.length().toNanos();
                while (System.nanoTime() - end < 0) {
                    lists.add(TimedList.millis(connections, lists.size() % servers, path));
                }
                return new Work(Medians.of(lists, Double::doubleValue), lists.size());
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
            try (var writers = connect()) {
                return meter.measure(() -> {
                    var result = load.run(writers, CHANGES_PER_SECOND, sizes.length());
                    return new Work(result.latencies().millis(0.99), result.changes());
                });
            }
        }
    }

    private Work createNodes() throws IOException, InterruptedException, ExecutionException {
        hasNodes = true;
        return new Work(sizes.nodes() * 1e9 / scheduling.createNodes().toNanos(), sizes.nodes());
    }

    /** Batches of pods, each after the last is bound, until they have taken the row's time. */
    private Sample schedule(Meter meter)
            throws IOException, InterruptedException, ExecutionException {
        if (!hasNodes) {
            createNodes();
        }
        if (bound == 0) {
            scheduling.prepare();
        }
        return meter.measure(() -> {
            int count = 0;
            Duration taken = Duration.ZERO;
            while (taken.compareTo(sizes.length()) < 0
                    && bound + sizes.scheduled() <= PODS_PER_NODE_MAX * sizes.nodes()) {
                taken = taken.plus(scheduling.schedule(sizes.scheduled()));
                count += sizes.scheduled();
                bound += sizes.scheduled();
            }
            if (count == 0) {
                throw new IllegalStateException("the nodes are full; raise nodes=");
            }
            return new Work(count * 1e9 / taken.toNanos(), count);
        });
    }

    private Sample droppedEvents() throws InterruptedException {
        if (bound == 0) {
            throw new IllegalStateException("it needs the row schedule");
        }
        return new Sample(100.0 * (bound - scheduling.scheduledEvents()) / bound, Optional.empty());
    }

    private Sample closedLoop(int clients, ClosedLoop.Call call, Meter meter)
            throws IOException, InterruptedException, ExecutionException {
        return meter.measure(() -> closedLoop(clients, sizes.length(), call));
    }

    private static Work closedLoop(int clients, Duration length, ClosedLoop.Call call)
            throws InterruptedException {
        var sent = new LongAdder();
        var result =
                ClosedLoop.run(
                        clients,
                        LEAD,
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
