package io.trireme.benchmarks.scale;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentStatus;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.trireme.benchmarks.load.Parallel;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.DeleteOptions;
import io.trireme.client.ListOptions;
import io.trireme.client.ResourceClient;
import io.trireme.client.json.ObjectCodec;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * The nodes and pods of the cluster. Each step's pods belong to Deployments in its own namespace.
 */
final class Population {
    private static final int CALLERS = 16;
    private static final int REPLICAS = 100;

    /** More would starve the hollow nodes, which share the cores with the servers. */
    private static final int ROLLOUTS_MAX = 4;

    private static final int PAGE = 500;
    private static final int REPORT_EVERY = 500;
    private static final Duration POLL = Duration.ofMillis(500);
    private static final Duration STALL_LIMIT = Duration.ofMinutes(2);

    private final ApiClients clients;
    private final HollowNodeProcesses nodes;
    private final Consumer<String> progress;

    private interface Count {
        int read() throws InterruptedException;
    }

    Population(ApiClients clients, HollowNodeProcesses nodes, Consumer<String> progress) {
        this.progress = progress;
        this.clients = clients;
        this.nodes = nodes;
    }

    static String namespace(Step step) {
        return "step-" + step.nodes();
    }

    /** Starts the step's nodes and waits until each has its Lease and its watches. */
    void addNodes(Step before, Step step) throws IOException, InterruptedException {
        nodes.start(before.nodes(), step.nodes());
        var leases = clients.resource(0, Lease.class);
        var registered = new AtomicInteger(before.nodes());
        awaitCount(
                "nodes",
                step.nodes(),
                () -> {
                    while (registered.get() < step.nodes()
                            && leases.find(
                                            "kube-node-lease",
                                            HollowNodeProcesses.name(registered.get()))
                                    .isPresent()) {
                        report(registered.incrementAndGet(), step.nodes(), "nodes have registered");
                    }
                    return registered.get();
                });
        nodes.awaitWatches(before.nodes());
    }

    /** Creates the step's Deployments and waits until all their pods are ready. */
    void addPods(Step before, Step step) throws InterruptedException, ExecutionException {
        String namespace = namespace(step);
        int pods = step.minus(before).pods();
        clients.connect();
        clients.resource(0, Namespace.class)
                .create(
                        new NamespaceBuilder()
                                .withNewMetadata()
                                .withName(namespace)
                                .endMetadata()
                                .build());
        var ready = new AtomicInteger();
        Parallel.run(
                ROLLOUTS_MAX,
                Math.ceilDiv(pods, REPLICAS),
                (caller, number) -> {
                    int replicas = Math.min(REPLICAS, pods - number * REPLICAS);
                    String name = "app-" + number;
                    var deployments = clients.resource(caller, Deployment.class);
                    deployments.create(deployment(namespace, name, replicas));
                    awaitCount(
                            "pods of " + name,
                            replicas,
                            () -> readyPods(deployments.require(namespace, name)));
                    report(ready.addAndGet(replicas), pods, "new pods are ready");
                });
    }

    private static Deployment deployment(String namespace, String name, int replicas) {
        String json =
                """
                {"metadata": {"namespace": "%s", "name": "%s"},
                 "spec": {"replicas": %d, "selector": {"matchLabels": {"app": "%2$s"}},
                  "template": {"metadata": {"labels": {"app": "%2$s"}},
                   "spec": {"containers": [{"name": "main", "image": "example.test/main:1",
                    "resources": {"requests": {"cpu": "100m", "memory": "128Mi"}}}]}}}}
                """
                        .formatted(namespace, name, replicas);
        return ObjectCodec.read(json.getBytes(UTF_8), Deployment.class);
    }

    private static int readyPods(Deployment deployment) {
        DeploymentStatus status = deployment.getStatus();
        return status == null || status.getReadyReplicas() == null ? 0 : status.getReadyReplicas();
    }

    private void report(int count, int wanted, String what) {
        if (count % REPORT_EVERY == 0 || count == wanted) {
            progress.accept("%d of %d %s".formatted(count, wanted, what));
        }
    }

    /** A poll that fails, as during an election, counts as no progress. */
    private int readOrZero(Count count) throws InterruptedException {
        try {
            return count.read();
        } catch (ApiClientException | ApiUnreachableException e) {
            progress.accept("a poll failed: " + e.getMessage());
            return 0;
        }
    }

    private void awaitCount(String what, int wanted, Count count) throws InterruptedException {
        int highest = 0;
        long progressNanos = System.nanoTime();
        for (int present = readOrZero(count); present < wanted; present = readOrZero(count)) {
            if (present > highest) {
                highest = present;
                progressNanos = System.nanoTime();
            } else if (System.nanoTime() - progressNanos > STALL_LIMIT.toNanos()) {
                throw new IllegalStateException(
                        "%d of %d %s are ready, and no more for %d s"
                                .formatted(present, wanted, what, STALL_LIMIT.toSeconds()));
            }
            nodes.requireAlive();
            Thread.sleep(POLL);
        }
    }

    /** The number of the step's pods whose binding has an Event. */
    int scheduledEvents(Step step) throws InterruptedException {
        var scheduled = new ListOptions("", "reason=Scheduled", 0, "");
        int count = 0;
        String next = "";
        do {
            var page =
                    clients.resource(0, Event.class)
                            .list(namespace(step), scheduled.withPage(PAGE, next));
            count += page.items().size();
            next = page.continueToken();
        } while (!next.isEmpty());
        return count;
    }

    int nodesNotReady() throws InterruptedException {
        nodes.requireAlive();
        return (int)
                clients.resource(0, Node.class).list("", ListOptions.ALL).items().stream()
                        .filter(node -> !isReady(node))
                        .count();
    }

    private static boolean isReady(Node node) {
        return node.getStatus().getConditions().stream()
                .anyMatch(condition ->
                        condition.getType().equals("Ready")
                                && condition.getStatus().equals("True"));
    }

    /** Deletes what a step added, however far it got. Its nodes must have been stopped. */
    void remove(Step before, Step step) throws InterruptedException, ExecutionException {
        String namespace = namespace(step);
        clients.connect();
        // A terminating namespace rejects the pods with which ReplicaSets would replace these.
        delete(clients.resource(0, Namespace.class), "", namespace);
        Parallel.run(
                CALLERS,
                step.minus(before).nodes(),
                (caller, number) ->
                        delete(
                                clients.resource(caller, Node.class),
                                "",
                                HollowNodeProcesses.name(before.nodes() + number)));
        for (List<Pod> page = firstPods(namespace); !page.isEmpty(); page = firstPods(namespace)) {
            List<Pod> pods = page;
            Parallel.run(
                    CALLERS,
                    pods.size(),
                    (caller, number) ->
                            delete(
                                    clients.resource(caller, Pod.class),
                                    namespace,
                                    pods.get(number).getMetadata().getName()));
        }
    }

    private List<Pod> firstPods(String namespace) throws InterruptedException {
        return clients.resource(0, Pod.class)
                .list(namespace, ListOptions.ALL.withPage(PAGE, ""))
                .items();
    }

    private static void delete(ResourceClient<?> resource, String namespace, String name)
            throws InterruptedException {
        try {
            resource.delete(namespace, name, DeleteOptions.DEFAULT.withGracePeriodSeconds(0));
        } catch (ApiClientException e) {
            if (!e.isNotFound()) {
                throw e;
            }
        }
    }
}
