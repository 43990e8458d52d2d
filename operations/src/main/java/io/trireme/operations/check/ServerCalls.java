package io.trireme.operations.check;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.ObjectKey;
import io.trireme.client.json.StatusReader;
import io.trireme.config.admin.AdminClient;
import io.trireme.config.wait.Wait;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** The calls of one API server to pods. They take the same way as its calls to webhooks. */
record ServerCalls(ApiClient server, Timeouts timeouts) {
    /**
     * The failure for each node, or empty if the server has reached its pod. There are no results
     * for a server that is down, or that runs no agent and so reaches no pod at all.
     *
     * @param pods by the name of their node
     * @param readyNodes the names of all nodes that have routes to pods
     */
    Map<String, Optional<String>> probe(Map<String, ObjectKey> pods, Set<String> readyNodes)
            throws InterruptedException {
        Optional<String> name = findName();
        if (name.isEmpty()) {
            return Map.of();
        }
        var nodes = pods.keySet().stream().toList();
        var results = new ConcurrentHashMap<String, Optional<String>>();
        Parallel.forEach(
                nodes.size(),
                index -> {
                    ObjectKey pod = pods.get(nodes.get(index));
                    Optional<String> failure =
                            Wait.upTo(timeouts.retries())
                                    .every(Timeouts.POLL_PERIOD)
                                    .poll(() -> findFailure(pod), Optional::isEmpty);
                    results.put(
                            nodes.get(index),
                            failure.map(text -> "from " + name.get() + ": " + text));
                });
        boolean hasRoutes =
                readyNodes.contains(name.get()) || results.containsValue(Optional.empty());
        return hasRoutes ? new TreeMap<>(results) : Map.of();
    }

    private Optional<String> findName() throws InterruptedException {
        try {
            if (!server.call(ApiCall.get("/readyz")).success()) {
                return Optional.empty();
            }
            var status = server.call(ApiCall.get("/trireme/v1/status"));
            return Optional.ofNullable(status.headers().get(AdminClient.SERVER_HEADER));
        } catch (ApiUnreachableException _) {
            // `trireme status` reports a server that is down.
            return Optional.empty();
        }
    }

    private Optional<String> findFailure(ObjectKey pod) throws InterruptedException {
        String path =
                "/api/v1/namespaces/%s/pods/%s:%d/proxy/name"
                        .formatted(pod.namespace(), pod.name(), ProbePod.PORT);
        try {
            var response = server.call(ApiCall.get(path));
            if (!response.success()) {
                return Optional.of(
                        StatusReader.read(response.status(), response.headers(), response.body())
                                .message());
            }
            return new String(response.body(), UTF_8).equals(pod.name())
                    ? Optional.empty()
                    : Optional.of("another program responds at the pod's address");
        } catch (ApiUnreachableException e) {
            return Optional.of("the call to the pod failed: " + e.getMessage());
        }
    }
}
