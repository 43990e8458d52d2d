package io.trireme.chaostests.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.chaostests.cluster.RunningCommand;
import io.trireme.client.ApiClient;
import io.trireme.client.Fence;
import io.trireme.client.ListOptions;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;

import org.junit.jupiter.api.Test;

import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A leader that stands still beyond its lease cannot know that another leads and writes when it
 * goes on. What it writes then is refused by the store, whatever its own clock and code believe.
 */
@ClientTest
final class StoppedLeaderIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @Test
    void lateWritesOfALeaderThatStoodStillAreRefused(Workspace workspace) throws Exception {
        var cluster = workspace.cluster();
        var config = HttpTransportConfig.of(List.of(cluster.balancer()), cluster.adminTls());
        try (var transport = new HttpTransport(config);
                var stubborn = startLeader(cluster, workspace.name())) {
            if (stubborn.awaitLine("written 0"::equals, LIMIT).isEmpty()) {
                throw new AssertionError(stubborn.await(Duration.ofSeconds(1)).describe());
            }
            signal("STOP", stubborn);

            var client = new ApiClient(transport);
            var term = new CompletableFuture<Fence>();
            try (var _ =
                    StubbornLeader.stand(
                            client, workspace.name(), "successor", StubbornLeader.listener(term))) {
                var successor = term.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
                write(client, successor, "first");
                signal("CONT", stubborn);

                stubborn.await(LIMIT).requireSuccess();
                write(client, successor, "second");
                requireNothingSince(successor, client);
                assertEquals(StubbornLeader.REFUSALS, refused(stubborn), "all that came late");
            }
        }
    }

    /** What a leader may do in its term. */
    private static void write(ApiClient client, Fence term, String name)
            throws InterruptedException {
        ConfigMap _ =
                client.withFence(term)
                        .resource(ConfigMap.class)
                        .create(
                                new ConfigMapBuilder()
                                        .withNewMetadata()
                                        .withNamespace(term.namespace())
                                        .withName("successors-" + name)
                                        .endMetadata()
                                        .build());
    }

    private static int refused(RunningCommand leader) {
        var lines = leader.lines();
        int first =
                lines.indexOf(
                        lines.stream()
                                .filter(StoppedLeaderIT::isRefusal)
                                .findFirst()
                                .orElseThrow());
        assertTrue(
                lines.subList(first, lines.size()).stream().allMatch(StoppedLeaderIT::isRefusal),
                lines::toString);
        return lines.size() - first;
    }

    private static boolean isRefusal(String line) {
        return line.startsWith("refused ");
    }

    /** All that the old leader ever wrote is older than its successor's term. */
    private static void requireNothingSince(Fence successor, ApiClient client)
            throws InterruptedException {
        var maps = client.resource(ConfigMap.class);
        var labelled = ListOptions.labels(StubbornLeader.LABEL + "=true");
        var written = maps.list(successor.namespace(), labelled).items();
        assertFalse(written.isEmpty());
        long term = Long.parseLong(successor.token());
        for (var map : written) {
            long revision = Long.parseLong(map.getMetadata().getResourceVersion());
            assertTrue(revision < term, () -> map.getMetadata().getName() + " came after " + term);
        }
    }

    /** On the packaged libraries, as any other program. */
    private static RunningCommand startLeader(RunningCluster cluster, String namespace)
            throws IOException, URISyntaxException {
        var classes = StubbornLeader.class.getProtectionDomain().getCodeSource().getLocation();
        var libraries = Path.of("..", "deploy", "target", "dist", "lib", "*");
        var admin = cluster.admin();
        return RunningCommand.start(
                List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx128m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        Path.of(classes.toURI()) + File.pathSeparator + libraries,
                        StubbornLeader.class.getName(),
                        cluster.balancer().toString(),
                        admin.ca().toString(),
                        admin.certificate().toString(),
                        admin.key().toString(),
                        namespace),
                Map.of(),
                "");
    }

    private static void signal(String signal, RunningCommand process)
            throws IOException, InterruptedException {
        var command = List.of("kill", "-" + signal, Long.toString(process.pid()));
        try (var kill = RunningCommand.start(command, Map.of(), "")) {
            kill.await(LIMIT).requireSuccess();
        }
    }
}
