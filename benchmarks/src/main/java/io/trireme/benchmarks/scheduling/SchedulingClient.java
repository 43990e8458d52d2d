package io.trireme.benchmarks.scheduling;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.trireme.benchmarks.api.HttpConnections;
import io.trireme.benchmarks.api.Protobuf;
import io.trireme.benchmarks.controlplane.MeasuredControlPlane;
import io.trireme.benchmarks.load.Parallel;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.ListOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.client.WatchOptions;
import io.trireme.client.WatchedEvent;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;
import io.trireme.client.json.ObjectCodec;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;

/** The client that loads either system: 32 concurrent callers, spread over the API servers. */
public final class SchedulingClient implements AutoCloseable {
    /** For Trireme's servers: the nodes have no kubelets, and must not be tainted for that. */
    public static final List<String> SETTINGS = List.of("node-monitor-grace-period=12h");

    private static final int CALLERS = 32;
    private static final int GROUP_SIZE_MAX = 100;
    private static final int ZONES = 10;
    private static final String NAMESPACE = "default";
    private static final String PODS = "/api/v1/namespaces/" + NAMESPACE + "/pods";
    private static final String NODE_PREFIX = "node-";
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final Duration EVENTS_PAUSE = Duration.ofSeconds(2);

    private final MeasuredControlPlane controlPlane;
    private final List<HttpTransport> transports = new ArrayList<>();
    private final int nodes;
    private int rounds;

    public SchedulingClient(MeasuredControlPlane controlPlane, int nodes) throws IOException {
        this.controlPlane = controlPlane;
        this.nodes = nodes;
        for (URI server : controlPlane.apiServers()) {
            var config = HttpTransportConfig.of(List.of(server), controlPlane.adminTls());
            transports.add(new HttpTransport(config.withLimits(LIMIT, LIMIT, LIMIT)));
        }
    }

    /** Creates ready nodes without kubelets, and returns how long that took. */
    public Duration createNodes() throws IOException, InterruptedException, ExecutionException {
        List<byte[]> bodies =
                IntStream.range(0, nodes).mapToObj(number -> encode(node(number))).toList();
        try (var connections = HttpConnections.open(controlPlane, CALLERS)) {
            long start = System.nanoTime();
            Parallel.run(
                    CALLERS,
                    nodes,
                    (caller, number) ->
                            connections.create(caller, "/api/v1/nodes", bodies.get(number)));
            return Duration.ofNanos(System.nanoTime() - start);
        }
    }

    private static byte[] encode(HasMetadata object) {
        return Protobuf.encode(new String(ObjectCodec.write(object), UTF_8));
    }

    /**
     * Untaints the nodes of {@link #createNodes}, and creates the ServiceAccount that pods need.
     */
    public void prepare() throws InterruptedException, ExecutionException {
        connect();
        var account =
                new ServiceAccountBuilder()
                        .withNewMetadata()
                        .withNamespace(NAMESPACE)
                        .withName("default")
                        .endMetadata()
                        .build();
        try {
            client(0).resource(ServiceAccount.class).create(account);
        } catch (ApiClientException e) {
            if (!e.isAlreadyExists()) {
                throw e;
            }
        }
        // Admission taints every new node as not ready.
        byte[] untaint = "{\"spec\":{\"taints\":null}}".getBytes(UTF_8);
        Parallel.run(
                CALLERS,
                nodes,
                (caller, number) ->
                        client(caller)
                                .resource(Node.class)
                                .patch(
                                        ObjectKey.clusterScoped(NODE_PREFIX + number),
                                        PatchType.MERGE,
                                        untaint));
    }

    /** Opens one connection to each server, which the callers share. An idle one gets closed. */
    private void connect() throws InterruptedException {
        for (HttpTransport transport : transports) {
            transport.call(ApiCall.get("/version"));
        }
    }

    private static Node node(int number) {
        var resources =
                Map.of(
                        "cpu",
                        new Quantity("16"),
                        "memory",
                        new Quantity("64Gi"),
                        "pods",
                        new Quantity("110"));
        String name = NODE_PREFIX + number;
        return new NodeBuilder()
                .withNewMetadata()
                .withName(name)
                .addToLabels("kubernetes.io/hostname", name)
                .addToLabels("topology.kubernetes.io/zone", "zone-" + number % ZONES)
                .endMetadata()
                .withNewStatus()
                .withCapacity(resources)
                .withAllocatable(resources)
                .addNewCondition()
                .withType("Ready")
                .withStatus("True")
                .endCondition()
                .endStatus()
                .build();
    }

    /** Creates pods, and returns the time until the last binding was seen. */
    public Duration schedule(int pods)
            throws IOException, InterruptedException, ExecutionException {
        connect();
        rounds++;
        String prefix = "round-" + rounds + "-";
        int groupSize = Math.min(GROUP_SIZE_MAX, nodes / 2);
        // Encoded ahead and sent raw: the client shares the cores with what it measures.
        var bodies = new ArrayList<byte[]>();
        for (int number = 0; number < pods; number++) {
            Pod pod = PlainPods.of(NAMESPACE, prefix + number, prefix + number / groupSize);
            bodies.add(encode(pod));
        }
        var resource = client(0).resource(Pod.class);
        String version =
                resource.list(NAMESPACE, ListOptions.ALL.withPage(1, "")).resourceVersion();
        var bindings = new FutureTask<>(() -> awaitBindings(version, pods));
        Thread.ofVirtual().name("bindings").start(bindings);
        try (var connections = HttpConnections.open(controlPlane, CALLERS)) {
            long start = System.nanoTime();
            Parallel.run(
                    CALLERS,
                    pods,
                    (caller, number) -> connections.create(caller, PODS, bodies.get(number)));
            return Duration.ofNanos(bindings.get() - start);
        } finally {
            bindings.cancel(true);
        }
    }

    /** The number of pods whose binding has an Event, once a count has found no new ones. */
    public int scheduledEvents() throws InterruptedException {
        var scheduled = new ListOptions("", "reason=Scheduled", 0, "");
        int before;
        int count = -1;
        do {
            before = count;
            Thread.sleep(EVENTS_PAUSE);
            count = client(0).resource(Event.class).list(NAMESPACE, scheduled).items().size();
        } while (count > before);
        return count;
    }

    /**
     * Returns the {@link System#nanoTime} of the last binding. kube-apiserver ends a watch that
     * falls behind, so it is resumed.
     */
    private long awaitBindings(String since, int pods) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + LIMIT.toNanos();
        String version = since;
        int bound = 0;
        while (bound < pods) {
            if (System.nanoTime() - deadline > 0) {
                throw new IllegalStateException(
                        "only " + bound + " of " + pods + " pods were bound");
            }
            var options = new WatchOptions("", "spec.nodeName!=", version, false, LIMIT);
            try (var watch = client(0).resource(Pod.class).watch(NAMESPACE, options)) {
                for (var event = watch.next(); event.isPresent(); event = watch.next()) {
                    version = event.get().object().getMetadata().getResourceVersion();
                    if (event.get().kind() == WatchedEvent.Kind.ADDED && ++bound == pods) {
                        break;
                    }
                }
            }
        }
        return System.nanoTime();
    }

    private ApiClient client(int caller) {
        return new ApiClient(transports.get(caller % transports.size()));
    }

    @Override
    public void close() {
        transports.forEach(HttpTransport::close);
    }
}
