package io.trireme.benchmarks.against;

import io.trireme.benchmarks.api.Calls;
import io.trireme.benchmarks.api.HttpConnections;
import io.trireme.benchmarks.api.NumberedObjects;
import io.trireme.benchmarks.api.WatchLoad;
import io.trireme.benchmarks.controlplane.MeasuredControlPlane;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The load of each row on one cluster, in slices with a fixed amount of work. A failed request
 * throws.
 */
final class SlicedLoads implements AutoCloseable {
    private static final int CLIENTS = 64;
    private static final int SERVERS = 3;
    private static final int LISTED_PODS = 2_000;
    private static final int WATCHERS = 150;
    private static final int CHANGES_PER_SECOND = 100;
    private static final int SECRETS_PER_SLICE = 30;
    private static final int UNLIMITED = Integer.MAX_VALUE;
    private static final String CREATED = "created";
    private static final String LISTED = "listed";

    private final MeasuredControlPlane cluster;
    private final int secretsMax;
    private final NumberedObjects listed = NumberedObjects.pods(LISTED);
    private final NumberedObjects secrets = NumberedObjects.largeSecrets(CREATED);
    private final List<HttpConnections> open = new ArrayList<>();

    @FunctionalInterface
    interface Work {
        void run(int operations) throws InterruptedException;
    }

    /**
     * @param operations in one slice
     * @param slicesMax keeps a fast machine from filling the servers
     */
    record Slices(int operations, int slicesMax, Work work) {}

    SlicedLoads(MeasuredControlPlane cluster, int secretsMax) {
        this.cluster = cluster;
        this.secretsMax = secretsMax;
    }

    /** Closes the last row's connections, and creates what this row needs. */
    Slices prepare(Scenario row) throws IOException, InterruptedException {
        close();
        return switch (row) {
            case IDLE ->
                    new Slices(2, UNLIMITED, seconds -> Thread.sleep(Duration.ofSeconds(seconds)));
            case CONFIGMAP -> create(NumberedObjects.configMaps(CREATED), CLIENTS, 640, 150_000);
            case GET -> get();
            case POD -> create(NumberedObjects.pods(CREATED), CLIENTS, 320, 30_000);
            case LIST -> list(listed, LISTED_PODS, CLIENTS, 10 * SERVERS);
            case WATCH -> watch();
            case SECRET -> create(secrets, SERVERS, SECRETS_PER_SLICE, secretsMax);
            case SECRET_LIST -> list(secrets, secretsMax, SERVERS, SERVERS);
            case START, MEMORY -> throw new IllegalArgumentException(row + " has no load");
        };
    }

    private Slices create(NumberedObjects objects, int clients, int perSlice, int max)
            throws IOException, InterruptedException {
        var connections = connect(clients);
        return new Slices(
                perSlice,
                max / perSlice,
                count -> objects.growTo(connections, objects.count() + count));
    }

    private Slices get() throws IOException, InterruptedException {
        var connections = connect(CLIENTS);
        listed.growTo(connections, 1);
        return repeatGet(connections, listed.path(0), 40 * CLIENTS);
    }

    private Slices list(NumberedObjects objects, int size, int writers, int perSlice)
            throws IOException, InterruptedException {
        objects.growTo(connect(writers), size);
        return repeatGet(connect(SERVERS), objects.path(), perSlice);
    }

    private static Slices repeatGet(HttpConnections connections, String path, int perSlice) {
        var call = new Calls(connections).get(path);
        int clients = connections.count();
        return new Slices(
                perSlice, UNLIMITED, count -> CountedLoop.run(clients, count / clients, call));
    }

    private Slices watch() throws IOException, InterruptedException {
        String version = WatchLoad.writeObjects(connect(1));
        var load = new WatchLoad(connect(WATCHERS));
        load.open(version);
        var writers = connect(CLIENTS);
        return new Slices(
                CHANGES_PER_SECOND,
                UNLIMITED,
                count -> load.run(writers, count, Duration.ofSeconds(1)));
    }

    private HttpConnections connect(int count) throws IOException, InterruptedException {
        var connections = HttpConnections.open(cluster, count);
        open.add(connections);
        NumberedObjects.createNamespace(connections, CREATED);
        NumberedObjects.createNamespace(connections, LISTED);
        return connections;
    }

    @Override
    public void close() {
        open.forEach(HttpConnections::close);
        open.clear();
    }
}
