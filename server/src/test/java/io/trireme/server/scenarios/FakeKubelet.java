package io.trireme.server.scenarios;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.DeleteOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.client.informer.EventHandler;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.SharedInformers;
import io.trireme.client.queue.ReconcileLoop;
import io.trireme.client.queue.WorkQueue;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Plays the kubelets of all nodes, as a small program did while the scenarios were recorded: renews
 * Leases every 3 s, posts the nodes' status every 10 s, and lets pods live by {@link PodStory}. Two
 * workers: one for nodes, so that no pod makes a node silent, and one for pods.
 */
final class FakeKubelet implements AutoCloseable {
    private static final String LEASES = "kube-node-lease";
    private static final Duration RENEWAL = Duration.ofSeconds(3);
    private static final Duration POSTING = Duration.ofSeconds(10);

    private final ApiClient client;
    private final InstantSource clock;
    private final SharedInformers informers;
    private final Informer<Node> nodes;
    private final Informer<Pod> pods;
    private final WorkQueue<ObjectKey> podQueue;
    private final WorkQueue<ObjectKey> nodeQueue;
    private final ReconcileLoop<ObjectKey> podLoop;
    private final ReconcileLoop<ObjectKey> nodeLoop;
    private final AtomicInteger addresses = new AtomicInteger();

    /** By uid; only the pods' worker uses it. */
    private final Map<String, PodStory.Life> lives = new HashMap<>();

    /** When each node's status was posted last; only the nodes' worker uses it. */
    private final Map<String, Instant> posted = new HashMap<>();

    private FakeKubelet(
            ApiClient client, InstantSource clock, RandomGenerator random, MetricRegistry metrics) {
        this.client = client.withUserAgent("kubelet");
        this.clock = clock;
        informers = new SharedInformers(this.client, random, metrics);
        nodes = informers.informer(Node.class);
        pods = informers.informer(Pod.class);
        podQueue = new WorkQueue<>("fake-pods", metrics);
        nodeQueue = new WorkQueue<>("fake-nodes", metrics);
        podLoop = new ReconcileLoop<>("fake-pods", podQueue, 1, this::livePod);
        nodeLoop = new ReconcileLoop<>("fake-nodes", nodeQueue, 1, this::liveNode);
    }

    static FakeKubelet open(
            ApiClient client, InstantSource clock, RandomGenerator random, MetricRegistry metrics) {
        var kubelet = new FakeKubelet(client, clock, random, metrics);
        kubelet.pods.addHandler(new Enqueue<>(kubelet.podQueue::add));
        kubelet.nodes.addHandler(
                new Enqueue<>(node -> {
                    kubelet.nodeQueue.add(node);
                    kubelet.podsOf(node.name()).forEach(kubelet.podQueue::add);
                }));
        kubelet.informers.start();
        kubelet.podLoop.start();
        kubelet.nodeLoop.start();
        return kubelet;
    }

    private record Enqueue<T extends HasMetadata>(Consumer<ObjectKey> queue)
            implements EventHandler<T> {
        @Override
        public void added(T object) {
            queue.accept(ObjectKey.of(object));
        }

        @Override
        public void updated(T before, T after) {
            queue.accept(ObjectKey.of(after));
        }

        @Override
        public void deleted(T object) {
            queue.accept(ObjectKey.of(object));
        }
    }

    private List<ObjectKey> podsOf(String node) {
        return pods.list().stream()
                .filter(pod -> node.equals(pod.getSpec().getNodeName()))
                .map(ObjectKey::of)
                .toList();
    }

    private Optional<Duration> liveNode(ObjectKey key) throws InterruptedException {
        var found = client.resource(Node.class).find(key).filter(FakeNode::isAlive);
        if (found.isEmpty()) {
            return Optional.empty();
        }
        Node node = found.get();
        Instant now = clock.instant();
        boolean due = now.isAfter(posted.getOrDefault(key.name(), Instant.EPOCH).plus(POSTING));
        if (due || !FakeNode.saysSo(node)) {
            client.resource(Node.class)
                    .patchStatus(
                            ObjectKey.clusterScoped(key.name()),
                            PatchType.STRATEGIC_MERGE,
                            Map.of("status", FakeNode.status(node, now)));
            posted.put(key.name(), now);
        }
        renewLease(key.name(), now);
        return Optional.of(RENEWAL);
    }

    private void renewLease(String node, Instant now) throws InterruptedException {
        var leases = client.resource(Lease.class);
        var lease = leases.find(LEASES, node);
        var renewed =
                lease.map(LeaseBuilder::new)
                        .orElseGet(() ->
                                new LeaseBuilder()
                                        .withNewMetadata()
                                        .withNamespace(LEASES)
                                        .withName(node)
                                        .endMetadata())
                        .editOrNewSpec()
                        .withHolderIdentity(node)
                        .withLeaseDurationSeconds(40)
                        .withRenewTime(now.atZone(ZoneOffset.UTC))
                        .endSpec()
                        .build();
        if (lease.isPresent()) {
            leases.update(renewed);
        } else {
            leases.create(renewed);
        }
    }

    private Optional<Duration> livePod(ObjectKey key) throws InterruptedException {
        var found = client.resource(Pod.class).find(key);
        if (found.isEmpty() || !isMine(found.get())) {
            return Optional.empty();
        }
        Pod pod = found.get();
        Instant now = clock.instant();
        var life = lives.computeIfAbsent(pod.getMetadata().getUid(), _ -> born(now));
        if (pod.getMetadata().getDeletionTimestamp() != null) {
            life = life.askedAt(now);
            lives.put(pod.getMetadata().getUid(), life);
        }
        return switch (PodStory.next(pod, life, now)) {
            case PodStory.Step.Wait(var until) ->
                    until.map(time -> Duration.between(now, time).plusMillis(1));
            case PodStory.Step.Report(var status) -> {
                if (life.started().isEmpty()) {
                    lives.put(pod.getMetadata().getUid(), life.startedAt(now));
                }
                report(pod, status);
                yield Optional.of(Duration.ZERO);
            }
            case PodStory.Step.Remove(var last) -> {
                if (last.isPresent()) {
                    report(pod, last.get());
                }
                remove(pod);
                yield Optional.empty();
            }
        };
    }

    private boolean isMine(Pod pod) {
        String node = pod.getSpec().getNodeName();
        return node != null
                && nodes.find(new ObjectKey("", node)).filter(FakeNode::isAlive).isPresent();
    }

    private PodStory.Life born(Instant now) {
        int number = addresses.incrementAndGet();
        return new PodStory.Life(
                now,
                Optional.empty(),
                Optional.empty(),
                "10.244." + number / 250 + "." + (1 + number % 250));
    }

    private void report(Pod pod, PodStatus status) throws InterruptedException {
        // By version: a status of an older pod of the same name, or after a change, is a conflict.
        Pod _ =
                client.resource(Pod.class)
                        .updateStatus(new PodBuilder(pod).withStatus(status).build());
    }

    private void remove(Pod pod) throws InterruptedException {
        var metadata = pod.getMetadata();
        try {
            client.resource(Pod.class)
                    .delete(
                            metadata.getNamespace(),
                            metadata.getName(),
                            DeleteOptions.onlyUid(metadata.getUid()).withGracePeriodSeconds(0));
        } catch (ApiClientException e) {
            if (!e.isNotFound()) {
                throw e;
            }
            // Somebody else removed it.
        }
    }

    @Override
    public void close() {
        nodeLoop.close();
        podLoop.close();
        nodeQueue.close();
        podQueue.close();
        informers.close();
    }
}
