package io.trireme.node.kubelet.server;

import io.trireme.node.task.Quota;

import java.util.Arrays;
import java.util.List;

/** The limit on open log, exec, attach and port-forward requests, for each pod and for all. */
final class PodStreams {
    static final int POD_STREAMS_MAX = 256;

    /** The server's other connections are left for health checks and metrics. */
    private static final int STREAMS_MAX = 896;

    private final Quota<List<String>> quota = new Quota<>(STREAMS_MAX, POD_STREAMS_MAX);

    /** Counts a request or rejects it with 429. Returns the action to run after the reply. */
    Runnable admit(Endpoint endpoint, String path) {
        if (!endpoint.upgrades() && endpoint != Endpoint.CONTAINER_LOGS) {
            return () -> {};
        }
        List<String> namespaceAndPod = Arrays.stream(path.split("/")).skip(2).limit(2).toList();
        if (!quota.tryAcquire(namespaceAndPod, 1)) {
            throw Rejections.of(
                    429,
                    "too many log, exec, attach and port-forward streams: the limit is %d for a pod and %d for the node"
                            .formatted(POD_STREAMS_MAX, STREAMS_MAX));
        }
        return () -> quota.release(namespaceAndPod, 1);
    }
}
