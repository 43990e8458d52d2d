package io.trireme.chaostests.overload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiResponse;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The routes that read all objects of a resource, on a server that can store no more of them. */
@Tag("overload")
final class FullHeapIT {
    private static final int CALLERS = 4;
    private static final String NODES = "/api/v1/nodes";
    private static final String PODS = "/api/v1/namespaces/default/pods";
    private static final List<String> ROUTES =
            List.of(
                    "cluster",
                    "status",
                    "monitoring/nodes",
                    "explain/nodes/n0",
                    "explain/namespaces/default/pods/p0?limit=0");

    private RunningCluster cluster;
    private HttpTransport api;

    @BeforeEach
    void start() throws IOException, InterruptedException {
        cluster = RunningCluster.upWithHeap(1, 0, "512m");
        api =
                new HttpTransport(
                        HttpTransportConfig.of(
                                List.of(cluster.apiAddress("server-1")), cluster.adminTls()));
        require(201, post(NODES, node(0)));
        require(201, post(NODES, node(1)));
        require(201, post(PODS, pod(0)));
    }

    @AfterEach
    void stop() throws IOException {
        api.close();
        cluster.close();
    }

    @Test
    void nodesFillTheHeap() throws Exception {
        fillAndRead(NODES, FullHeapIT::node);
    }

    @Test
    void podsOfOneNodeFillTheHeap() throws Exception {
        fillAndRead(PODS, FullHeapIT::pod);
    }

    @Test
    void servicesOfOneNamespaceFillTheHeap() throws Exception {
        fillAndRead("/api/v1/namespaces/default/services", FullHeapIT::service);
    }

    private void fillAndRead(String path, IntFunction<String> object) throws Exception {
        ProcessHandle server = cluster.process("server-1");
        var next = new AtomicInteger(2);
        inParallel(
                507,
                () -> {
                    ApiResponse last;
                    do {
                        last = post(path, object.apply(next.getAndIncrement()));
                    } while (last.success());
                    return last;
                });

        for (String route : ROUTES) {
            // Explanations take turns.
            inParallel(
                    200,
                    () ->
                            Awaitility.await()
                                    .pollInSameThread()
                                    .atMost(Duration.ofMinutes(2))
                                    .until(
                                            () -> api.call(ApiCall.get("/trireme/v1/" + route)),
                                            response -> response.status() != 429));
        }

        assertTrue(server.isAlive(), "the server has ended");
    }

    private static void inParallel(int status, Callable<ApiResponse> call)
            throws InterruptedException, ExecutionException {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var response : threads.invokeAll(Collections.nCopies(CALLERS, call))) {
                require(status, response.get());
            }
        }
    }

    private static String node(int number) {
        return """
        {"metadata": {"name": "n%d"},
         "status": {"conditions": [{"type": "Ready", "status": "True"}], "images": [%s],
                    "allocatable": {"cpu": "1", "memory": "1Gi", "pods": "100000"}}}\
        """
                .formatted(
                        number,
                        joined(
                                1000,
                                "{\"names\": [\"registry.test/team/application:%d\"]}"::formatted));
    }

    /** Its controller's kind does not exist, so nothing deletes or replaces it. */
    private static String pod(int number) {
        return """
        {"metadata": {"name": "p%d", "ownerReferences":
          [{"apiVersion": "example.test/v1", "kind": "Crew", "name": "a", "uid": "a", "controller": true}]},
         "spec": {"nodeName": "n0", "tolerations": [{"operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 86400}],
                  "containers": [{"name": "a", "image": "a", "env": [%s]}]}}\
        """
                .formatted(
                        number,
                        joined(
                                300,
                                "{\"name\": \"SETTING_%d\", \"value\": \"a value\"}"::formatted));
    }

    private static String service(int number) {
        return "{\"metadata\": {\"name\": \"s%d\"}, \"spec\": {\"clusterIP\": \"None\", \"ports\": [%s]}}"
                .formatted(number, joined(250, "{\"name\": \"p%1$d\", \"port\": %1$d}"::formatted));
    }

    private static String joined(int count, IntFunction<String> item) {
        return IntStream.rangeClosed(1, count).mapToObj(item).collect(Collectors.joining(","));
    }

    private ApiResponse post(String path, String json) throws InterruptedException {
        var headers = new TreeMap<>(Map.of("content-type", "application/json"));
        return api.call(new ApiCall("POST", path, headers, json.getBytes(UTF_8)));
    }

    private static void require(int status, ApiResponse response) {
        assertEquals(status, response.status(), () -> new String(response.body(), UTF_8));
    }
}
