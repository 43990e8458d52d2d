package io.trireme.benchmarks.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.PodStates;
import io.trireme.client.ApiClient;
import io.trireme.client.ListOptions;
import io.trireme.client.ObjectList;
import io.trireme.client.ResourceClient;
import io.trireme.client.WatchOptions;
import io.trireme.client.WatchedEvent;
import io.trireme.client.json.ObjectCodec;

import java.time.Duration;
import java.util.HashSet;
import java.util.function.Predicate;

/** Pods on named nodes, timed as a client sees them. */
final class TimedPods {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Duration FILL_LIMIT = Duration.ofMinutes(10);

    private final ResourceClient<Pod> pods;
    private int count;

    TimedPods(ApiClient client) {
        this.pods = client.resource(Pod.class);
    }

    /** Starts a pod and deletes it again. Returns the milliseconds from create to Running. */
    double startAndDelete(String node) throws InterruptedException {
        long began = System.nanoTime();
        Pod pod = start(node);
        double millis = (System.nanoTime() - began) / 1e6;
        var _ = pods.delete(pod);
        await(pod, event -> event.kind() == WatchedEvent.Kind.DELETED);
        return millis;
    }

    /** Returns when the pod is Running. */
    Pod start(String node) throws InterruptedException {
        return await(create(node), event -> PodStates.phase(event.object()).equals("Running"));
    }

    /** Empties all nodes, then creates pods on one. Returns the seconds until all are Running. */
    double fill(String node, int podCount) throws InterruptedException {
        for (Pod pod : list().items()) {
            var _ = pods.delete(pod);
        }
        var deadline = System.nanoTime() + FILL_LIMIT.toNanos();
        while (!list().items().isEmpty()) {
            if (System.nanoTime() - deadline > 0) {
                throw new IllegalStateException("pods were not deleted in " + FILL_LIMIT);
            }
            Thread.sleep(Duration.ofSeconds(1));
        }
        var options =
                new WatchOptions(
                        "", "status.phase=Running", list().resourceVersion(), false, FILL_LIMIT);
        var running = new HashSet<String>();
        try (var watch = pods.watch("default", options)) {
            long began = System.nanoTime();
            for (int i = 0; i < podCount; i++) {
                var _ = create(node);
            }
            while (running.size() < podCount) {
                running.add(
                        watch.next()
                                .orElseThrow(() ->
                                        new IllegalStateException(
                                                "only "
                                                        + running.size()
                                                        + " pods run on "
                                                        + node
                                                        + " after "
                                                        + FILL_LIMIT))
                                .object()
                                .getMetadata()
                                .getName());
            }
            return (System.nanoTime() - began) / 1e9;
        }
    }

    private ObjectList<Pod> list() throws InterruptedException {
        return pods.list("default", ListOptions.ALL);
    }

    private Pod create(String node) throws InterruptedException {
        String manifest =
                """
                {"metadata": {"namespace": "default", "name": "%s"},
                 "spec": {"nodeName": "%s", "tolerations": [{"operator": "Exists"}], "containers": [{
                   "name": "main", "image": "localhost/trireme/busybox:1",
                   "command": ["sh", "-c", "trap exit TERM; sleep 100000 & wait"]}]}}
                """
                        .formatted("pod-" + ++count, node);
        return pods.create(ObjectCodec.read(manifest.getBytes(UTF_8), Pod.class));
    }

    private Pod await(Pod pod, Predicate<WatchedEvent<Pod>> wanted) throws InterruptedException {
        var metadata = pod.getMetadata();
        var options =
                new WatchOptions(
                        "",
                        "metadata.name=" + metadata.getName(),
                        metadata.getResourceVersion(),
                        false,
                        LIMIT);
        try (var watch = pods.watch(metadata.getNamespace(), options)) {
            for (var event = watch.next(); event.isPresent(); event = watch.next()) {
                if (wanted.test(event.get())) {
                    return event.get().object();
                }
            }
        }
        throw new IllegalStateException(
                "no progress of "
                        + metadata.getName()
                        + " on "
                        + pod.getSpec().getNodeName()
                        + " in "
                        + LIMIT);
    }
}
