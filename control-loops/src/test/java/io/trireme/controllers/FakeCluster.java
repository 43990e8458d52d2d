package io.trireme.controllers;

import static org.awaitility.Awaitility.await;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Endpoints;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.ReplicationController;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.trireme.api.pod.NodeSelectors;
import io.trireme.api.pod.PodStates;
import io.trireme.api.pod.Timestamps;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;
import io.trireme.client.DeleteOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.ResourceClient;
import io.trireme.client.ResourceType;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.SharedInformers;
import io.trireme.client.json.ObjectCodec;
import io.trireme.client.queue.ReconcileLoop;
import io.trireme.client.queue.WorkQueue;
import io.trireme.client.testing.FakeApiServer;
import io.trireme.controllers.loop.Handlers;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An API server in memory that also answers discovery, and a kubelet that runs every pod on the
 * node it asks for or else on one: ready at once, gone at once when deleted. A pod with the
 * annotation {@value #EXIT_CODE} ends as soon as it runs.
 */
final class FakeCluster implements AutoCloseable {
    static final String NODE = "n1";
    static final String EXIT_CODE = "test/exit-code";

    static final ResourceType<GenericKubernetesResource> DEFINITIONS =
            new ResourceType<>(
                    GenericKubernetesResource.class,
                    "apiextensions.k8s.io",
                    "v1",
                    "customresourcedefinitions",
                    false);

    /** What discovery shows, and so what is collected as garbage. */
    private static final List<Kind> KINDS =
            Stream.concat(
                            Stream.of(
                                            ConfigMap.class,
                                            Endpoints.class,
                                            Namespace.class,
                                            Node.class,
                                            PersistentVolumeClaim.class,
                                            Pod.class,
                                            ReplicationController.class,
                                            Service.class,
                                            ServiceAccount.class,
                                            ControllerRevision.class,
                                            DaemonSet.class,
                                            Deployment.class,
                                            ReplicaSet.class,
                                            StatefulSet.class,
                                            CronJob.class,
                                            Job.class,
                                            EndpointSlice.class)
                                    .map(Kind::of),
                            Stream.of(
                                    new Kind(Shop.WIDGETS, "Widget"),
                                    new Kind(DEFINITIONS, "CustomResourceDefinition")))
                    .toList();

    private record Kind(ResourceType<?> type, String name) {
        static Kind of(Class<? extends HasMetadata> type) {
            return new Kind(ResourceType.of(type), HasMetadata.getKind(type));
        }
    }

    final FakeApiServer server = new FakeApiServer(InstantSource.system());

    /** Groups that discovery does not show. */
    final Set<String> unserved = ConcurrentHashMap.newKeySet();

    /** Groups that discovery shows as it does those of an aggregated server that is down. */
    final Set<String> stale = ConcurrentHashMap.newKeySet();

    /** Mutating admission: each may change the body of a POST or PUT. */
    final List<BiConsumer<ApiCall, ObjectNode>> mutators = new CopyOnWriteArrayList<>();

    private final RoleCheck roles = new RoleCheck();

    final ApiClient client =
            new ApiClient(new DiscoveringTransport(server, unserved, stale, mutators, roles));

    private final SharedInformers informers =
            new SharedInformers(client, RandomGenerator.getDefault(), new MetricRegistry());
    private final Informer<Pod> pods = informers.informer(Pod.class);
    private final WorkQueue<ObjectKey> queue = new WorkQueue<>("kubelet", new MetricRegistry());
    private final ResourceClient<Pod> podClient = client.resource(Pod.class);
    private final ReconcileLoop<ObjectKey> kubelet =
            new ReconcileLoop<>("kubelet", queue, 8, this::run);

    void startKubelet() {
        pods.addHandler(Handlers.each(pod -> queue.add(ObjectKey.of(pod))));
        informers.start();
        kubelet.start();
    }

    ControllerManager openManager(ControllerManagerConfig config) {
        return openManager(config, InstantSource.system());
    }

    ControllerManager openManager(ControllerManagerConfig config, InstantSource clock) {
        return ControllerManager.open(
                config, client, clock, RandomGenerator.getDefault(), new MetricRegistry());
    }

    <T extends HasMetadata> Optional<T> find(Class<T> type, String name) {
        return server.stored(type).stream()
                .filter(one -> one.getMetadata().getName().equals(name))
                .findFirst();
    }

    /** Waits until nothing has been written for a moment. */
    void awaitNoWrites() {
        var last = new AtomicLong(-1);
        await().pollInterval(Duration.ofMillis(300))
                .atMost(Duration.ofSeconds(30))
                .until(() -> {
                    long revision = server.revision();
                    return last.getAndSet(revision) == revision;
                });
    }

    private Optional<Duration> run(ObjectKey key) throws InterruptedException {
        Optional<Pod> cached = pods.find(key);
        if (cached.isEmpty()) {
            return Optional.empty();
        }
        Pod pod = cached.get();
        try {
            if (PodStates.terminating(pod)) {
                podClient.delete(
                        key.namespace(),
                        key.name(),
                        DeleteOptions.onlyUid(pod.getMetadata().getUid())
                                .withGracePeriodSeconds(0));
            } else if (pod.getSpec().getNodeName() == null) {
                podClient.bind(
                        key.namespace(), key.name(), pod.getMetadata().getUid(), nodeFor(pod));
            } else if (!PodStates.ready(pod) && PodStates.phase(pod).equals("Pending")) {
                Pod _ = podClient.updateStatus(running(pod));
            } else if (PodStates.phase(pod).equals("Running") && exitCode(pod).isPresent()) {
                Pod _ = podClient.updateStatus(ended(pod, exitCode(pod).get()));
            }
        } catch (ApiClientException e) {
            if (!e.isNotFound() && !e.isConflict()) {
                throw e;
            }
        }
        return Optional.empty();
    }

    /** The node that a daemon's pod asks for. */
    private static String nodeFor(Pod pod) {
        return NodeSelectors.affinity(pod.getSpec())
                .map(affinity ->
                        affinity.getRequiredDuringSchedulingIgnoredDuringExecution()
                                .getNodeSelectorTerms()
                                .getFirst()
                                .getMatchFields()
                                .getFirst()
                                .getValues()
                                .getFirst())
                .orElse(NODE);
    }

    private static Optional<String> exitCode(Pod pod) {
        return Optional.ofNullable(pod.getMetadata().getAnnotations())
                .map(annotations -> annotations.get(EXIT_CODE));
    }

    private static Pod ended(Pod pod, String exitCode) {
        String now = Timestamps.format(InstantSource.system().instant());
        return new PodBuilder(pod)
                .editStatus()
                .withPhase(exitCode.equals("0") ? "Succeeded" : "Failed")
                .withConditions()
                .addNewContainerStatus()
                .withName("c")
                .withNewState()
                .withNewTerminated()
                .withExitCode(Integer.parseInt(exitCode))
                .withFinishedAt(now)
                .endTerminated()
                .endState()
                .endContainerStatus()
                .endStatus()
                .build();
    }

    private static Pod running(Pod pod) {
        int number = Math.floorMod(pod.getMetadata().getUid().hashCode(), 60_000);
        return new PodBuilder(pod)
                .editOrNewStatus()
                .withPhase("Running")
                .withPodIP("10.244.%d.%d".formatted(number / 250, number % 250 + 1))
                .addNewCondition()
                .withType("Ready")
                .withStatus("True")
                .withLastTransitionTime(Timestamps.format(InstantSource.system().instant()))
                .endCondition()
                .endStatus()
                .build();
    }

    @Override
    public void close() {
        kubelet.close();
        informers.close();
        server.close();
        roles.assertAllAllowed();
    }

    /** Adds the two discovery documents, which the fake server lacks. */
    private record DiscoveringTransport(
            FakeApiServer server,
            Set<String> unserved,
            Set<String> stale,
            List<BiConsumer<ApiCall, ObjectNode>> mutators,
            RoleCheck roles)
            implements ApiTransport {
        @Override
        public ApiResponse call(ApiCall call) throws InterruptedException {
            roles.record(call);
            return switch (call.pathAndQuery()) {
                case "/api" -> answer(true);
                case "/apis" -> answer(false);
                case "/apis/authorization.k8s.io/v1/subjectaccessreviews" -> allowed();
                default -> server.call(mutated(call));
            };
        }

        private ApiCall mutated(ApiCall call) {
            if (mutators.isEmpty() || !List.of("POST", "PUT").contains(call.method())) {
                return call;
            }
            var body = (ObjectNode) JsonMapper.shared().readTree(call.body());
            mutators.forEach(mutator -> mutator.accept(call, body));
            return new ApiCall(
                    call.method(), call.pathAndQuery(), call.headers(), ObjectCodec.write(body));
        }

        @Override
        public ApiStream stream(ApiCall call) throws InterruptedException {
            roles.record(call);
            return server.stream(call);
        }

        @Override
        public void close() {
            server.close();
        }

        /** Everyone may do everything here. */
        private static ApiResponse allowed() {
            return new ApiResponse(
                    201, new TreeMap<>(), "{\"status\":{\"allowed\":true}}".getBytes(UTF_8));
        }

        private ApiResponse answer(boolean core) {
            String groups =
                    KINDS.stream()
                            .map(kind -> kind.type().group())
                            .distinct()
                            .filter(group -> group.isEmpty() == core)
                            .filter(group -> !unserved.contains(group))
                            .map(this::group)
                            .collect(Collectors.joining(","));
            String body = "{\"kind\":\"APIGroupDiscoveryList\",\"items\":[" + groups + "]}";
            return new ApiResponse(200, new TreeMap<>(), body.getBytes(UTF_8));
        }

        private String group(String name) {
            return KINDS.stream()
                    .filter(kind -> kind.type().group().equals(name))
                    .map(DiscoveringTransport::resource)
                    .collect(
                            Collectors.joining(
                                    ",",
                                    "{\"metadata\":{\"name\":\"%s\"},\"versions\":[{\"version\":\"v1\",\"freshness\":\"%s\",\"resources\":["
                                            .formatted(
                                                    name,
                                                    stale.contains(name) ? "Stale" : "Current"),
                                    "]}]}"));
        }

        private static String resource(Kind kind) {
            return "{\"resource\":\"%s\",\"responseKind\":{\"kind\":\"%s\"},\"scope\":\"%s\",\"verbs\":[\"delete\",\"deletecollection\",\"get\",\"list\",\"patch\",\"watch\"],\"subresources\":[{\"subresource\":\"scale\"}]}"
                    .formatted(
                            kind.type().resource(),
                            kind.name(),
                            kind.type().namespaced() ? "Namespaced" : "Cluster");
        }
    }
}
