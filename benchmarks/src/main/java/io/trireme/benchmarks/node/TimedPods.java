package io.trireme.benchmarks.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.PodStates;
import io.trireme.client.ApiClient;
import io.trireme.client.ResourceClient;
import io.trireme.client.WatchOptions;
import io.trireme.client.WatchedEvent;
import io.trireme.client.json.ObjectCodec;

import java.time.Duration;
import java.util.function.Predicate;

/** Pods on named nodes, timed as a client sees them. */
final class TimedPods {
    private static final Duration LIMIT = Duration.ofMinutes(2);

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
        String manifest =
                """
            {"metadata": {"namespace": "default", "name": "%s"},
             "spec": {"nodeName": "%s", "tolerations": [{"operator": "Exists"}], "containers": [{
               "name": "main", "image": "localhost/trireme/busybox:1",
               "command": ["sh", "-c", "trap exit TERM; sleep 100000 & wait"]}]}}
            """
                        .formatted("pod-" + ++count, node);
        Pod created = pods.create(ObjectCodec.read(manifest.getBytes(UTF_8), Pod.class));
        return await(created, event -> PodStates.phase(event.object()).equals("Running"));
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
