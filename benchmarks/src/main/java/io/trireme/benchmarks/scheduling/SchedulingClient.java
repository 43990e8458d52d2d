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
import io.trireme.benchmarks.api.Protocol;
import io.trireme.benchmarks.controlplane.MeasuredControlPlane;
import io.trireme.benchmarks.load.Parallel;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.DeleteOptions;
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
import java.util.HashMap;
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
    private static final String NAMESPACE = "default";
    private static final String PODS = "/api/v1/namespaces/" + NAMESPACE + "/pods";
    private static final String NODE_PREFIX = "node-";
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final Duration EVENTS_PAUSE = Duration.ofSeconds(2);

    private final MeasuredControlPlane controlPlane;
    private final List<HttpTransport> transports = new ArrayList<>();
    private final int nodes;
    private int rounds;

    /**
     * The cost of one round of pods.
     *
     * @param created from the first create until the last one was acknowledged
     * @param bound from the first create until the last binding was seen
     * @param cpu of the whole control plane in that time
     * @param satisfied whether the bindings obey the pods' constraints
     */
    public record Round(Duration created, Duration bound, Duration cpu, boolean satisfied) {}

    private interface Call {
        void run(ApiClient client, int number) throws InterruptedException;
    }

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
        try (var connections = HttpConnections.open(controlPlane, CALLERS, Protocol.PROTOBUF)) {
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
        return Protocol.PROTOBUF.encode(new String(ObjectCodec.write(object), UTF_8));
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
        inParallel(
                nodes,
                (client, number) ->
                        client.resource(Node.class)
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
                .addToLabels(PodWorkload.HOSTNAME, name)
                .addToLabels(PodWorkload.ZONE, "zone-" + number % PodWorkload.ZONES)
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

    /** Creates pods and waits until all are bound. */
    public Round schedule(PodWorkload workload, int pods)
            throws IOException, InterruptedException, ExecutionException {
        connect();
        rounds++;
        String prefix = prefix();
        int groupSize = Math.min(GROUP_SIZE_MAX, nodes / 2);
        // Encoded ahead and sent raw: the client shares the cores with what it measures.
        var bodies = new ArrayList<byte[]>();
        for (int number = 0; number < pods; number++) {
            Pod pod = workload.pod(NAMESPACE, prefix + number, prefix + number / groupSize);
            bodies.add(encode(pod));
        }
        var resource = client(0).resource(Pod.class);
        String version =
                resource.list(NAMESPACE, ListOptions.ALL.withPage(1, "")).resourceVersion();
        var bindings = new FutureTask<>(() -> awaitBindings(version, pods));
        Thread.ofVirtual().name("bindings").start(bindings);
        try (var connections = HttpConnections.open(controlPlane, CALLERS, Protocol.PROTOBUF)) {
            Duration cpu = controlPlane.cpuTime();
            long start = System.nanoTime();
            Parallel.run(
                    CALLERS,
                    pods,
                    (caller, number) -> connections.create(caller, PODS, bodies.get(number)));
            Duration created = Duration.ofNanos(System.nanoTime() - start);
            var groups = bindings.get();
            return new Round(
                    created,
                    Duration.ofNanos(System.nanoTime() - start),
                    controlPlane.cpuTime().minus(cpu),
                    groups.values().stream().allMatch(workload::isSatisfiedBy));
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

    private String prefix() {
        return "round-" + rounds + "-";
    }

    /** Deletes the pods of the last round. */
    void delete(int pods) throws InterruptedException, ExecutionException {
        String prefix = prefix();
        var atOnce = DeleteOptions.DEFAULT.withGracePeriodSeconds(0);
        inParallel(
                pods,
                (client, number) ->
                        client.resource(Pod.class).delete(NAMESPACE, prefix + number, atOnce));
    }

    /**
     * Returns the numbers of the nodes of each group's pods. kube-apiserver ends a watch that falls
     * behind, so it is resumed.
     */
    private Map<String, List<Integer>> awaitBindings(String since, int pods)
            throws IOException, InterruptedException {
        var groups = new HashMap<String, List<Integer>>();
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
                    Pod pod = event.get().object();
                    version = pod.getMetadata().getResourceVersion();
                    if (event.get().kind() == WatchedEvent.Kind.ADDED) {
                        String group = pod.getMetadata().getLabels().get(PodWorkload.GROUP);
                        String node = pod.getSpec().getNodeName().substring(NODE_PREFIX.length());
                        groups.computeIfAbsent(group, _ -> new ArrayList<>())
                                .add(Integer.valueOf(node));
                        if (++bound == pods) {
                            break;
                        }
                    }
                }
            }
        }
        return groups;
    }

    private void inParallel(int count, Call call) throws InterruptedException, ExecutionException {
        Parallel.run(CALLERS, count, (caller, number) -> call.run(client(caller), number));
    }

    private ApiClient client(int caller) {
        return new ApiClient(transports.get(caller % transports.size()));
    }

    @Override
    public void close() {
        transports.forEach(HttpTransport::close);
    }
}
