package io.trireme.machine.host;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.trireme.apiserver.User;
import io.trireme.apiserver.registry.TestRegistry;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;
import io.trireme.client.informer.SharedInformers;
import io.trireme.config.loopback.LoopbackTransport;
import io.trireme.operations.OperationRoutes;
import io.trireme.operations.OperationSimulation;
import io.trireme.operations.Operations;
import io.trireme.operations.RunnerStarter;
import io.trireme.operations.TaskNotifier;
import io.trireme.operations.restart.RestartKind;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** The way of a hint from the leader to an agent that was started by hand, and so declines. */
final class AgentHintsTest implements ApiTransport {
    private final List<String> refusals = new CopyOnWriteArrayList<>();

    @Test
    void agentReactsToTheLeadersAnnotation(@TempDir Path data) throws Exception {
        try (var registry = TestRegistry.withBootstrapRoles(InstantSource.system())) {
            var api =
                    new ApiClient(
                            new LoopbackTransport(
                                    registry.handler(),
                                    User.of("ann", "system:masters", User.AUTHENTICATED)));
            var nodes = api.resource(Node.class);
            nodes.create(
                    new NodeBuilder().withNewMetadata().withName("worker-1").endMetadata().build());
            var operations = startRestart(registry);
            var leader =
                    new TaskNotifier(
                            operations,
                            "server-1",
                            RunnerStarter.EMBEDDED,
                            registry.objects(),
                            () -> api);
            try (var informers = new SharedInformers(api, new Random(1), new MetricRegistry())) {
                informers.start();
                AgentHints.follow("worker-1", new ApiClient(this), informers, data);

                leader.observe(operations.find(), true);

                await().atMost(Duration.ofMinutes(1)).until(() -> !refusals.isEmpty());
            }
            assertTrue(refusals.getFirst().contains("started by hand"), refusals::toString);

            leader.observe(Optional.empty(), true);
            assertEquals(Map.of(), nodes.require("", "worker-1").getMetadata().getAnnotations());
        }
    }

    private static Operations startRestart(TestRegistry registry) throws Exception {
        var operations =
                new Operations(
                        registry.backingStore(),
                        "cluster",
                        OperationSimulation.cluster(),
                        List.of(new RestartKind(false, () -> null)),
                        InstantSource.system());
        var request = new Operations.Request(RestartKind.NAME, Map.of("names", "worker-1"), false);
        operations.submit(
                new Operations.Submission("a", request, operations.plan(request).digest()), "ann");
        return operations;
    }

    @Override
    public ApiResponse call(ApiCall call) {
        assertEquals(OperationRoutes.DECLINE, call.pathAndQuery());
        refusals.add(new String(call.body(), StandardCharsets.UTF_8));
        return new ApiResponse(200, new TreeMap<>(), new byte[0]);
    }

    @Override
    public ApiStream stream(ApiCall call) {
        throw new AssertionError(call);
    }

    @Override
    public void close() {}
}
