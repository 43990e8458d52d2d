package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.LIMIT;
import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.chaostests.cluster.ConcurrentTest;
import io.trireme.chaostests.cluster.TriremeScript;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * {@code deploy/examples/web.yaml} and kubectl's commands for running pods, as a user tries them.
 */
@ExtendWith(SharedNodes.class)
@Tag("root")
final class ExampleApplicationIT {
    private final TestNamespace namespace;

    ExampleApplicationIT(TestNamespace namespace) {
        this.namespace = namespace;
    }

    @ConcurrentTest
    void clientReachesEveryReplicaByName() throws Exception {
        runDocumentedCommands();
        Set<String> greetings =
                namespace.client().pods().withLabel("app", "web").list().getItems().stream()
                        .map(pod -> "hello from " + pod.getMetadata().getName())
                        .collect(Collectors.toSet());
        assertEquals(3, greetings.size());

        try (var logs = namespace.kubectl().start("logs", "--follow", "client")) {
            assertTrue(
                    logs.awaitLine(greetings::contains, LIMIT).isPresent(),
                    () -> logs.lines().toString());
        }
        String calls =
                "for i in $(seq 50); do wget -qO- http://web.%s.svc.cluster.local; done"
                        .formatted(namespace.name());
        await().untilAsserted(() ->
                assertEquals(
                        greetings,
                        namespace
                                .exec("client", "sh", "-c", calls)
                                .lines()
                                .collect(Collectors.toSet())));
        assertEquals(
                Set.of(
                        "nameserver 10.96.0.10",
                        "search "
                                + namespace.name()
                                + ".svc.cluster.local svc.cluster.local cluster.local",
                        "options ndots:5"),
                namespace
                        .exec("client", "cat", "/etc/resolv.conf")
                        .lines()
                        .collect(Collectors.toSet()));
    }

    /** Each command is retried, as a user on a busy machine would retry it. */
    private void runDocumentedCommands() throws IOException {
        Path script = TriremeScript.require().script();
        Path page = script.resolveSibling("docs/getting-started/local-cluster.md");
        List<String> commands =
                Files.readAllLines(page).stream()
                        .filter(line -> line.startsWith("    kubectl "))
                        .map(line -> line.replaceFirst(" #.*", "").strip())
                        .toList();
        assertFalse(commands.isEmpty(), page + " has no kubectl example");
        for (String command : commands) {
            String[] arguments =
                    Stream.of(command.split(" +"))
                            .skip(1)
                            .map(word ->
                                    word.endsWith(".yaml")
                                            ? script.resolveSibling(word).toString()
                                            : word)
                            .toArray(String[]::new);
            await().untilAsserted(() -> {
                var result = namespace.kubectl().run(arguments);
                assertEquals(0, result.exit(), result::describe);
            });
        }
    }

    /** kubectl streams over WebSockets, or over SPDY when it is older or told to. */
    @ParameterizedTest
    @Execution(ExecutionMode.CONCURRENT)
    @ValueSource(strings = {"true", "false"})
    void logsExecCopyAndPortForwardWork(String webSockets, @TempDir Path directory)
            throws Exception {
        var kubectl =
                namespace
                        .kubectl()
                        .withEnvironment("KUBECTL_REMOTE_COMMAND_WEBSOCKETS", webSockets)
                        .withEnvironment("KUBECTL_PORT_FORWARD_WEBSOCKETS", webSockets);
        namespace.run(
                "web",
                "node-2",
                "echo served >/var/www/index.html; httpd -p 8080 -h /var/www; echo started; sleep 3600");
        namespace.awaitReady("web");

        await().untilAsserted(() -> assertEquals("started", namespace.kubectl("logs", "web")));

        var exec =
                kubectl.runWithInput(
                        "typed\n",
                        "exec",
                        "-i",
                        "web",
                        "--",
                        "sh",
                        "-c",
                        "cat; echo complaint >&2; exit 7");
        assertEquals(7, exec.exit(), exec::describe);
        assertEquals("typed\n", exec.out());
        assertTrue(exec.err().startsWith("complaint\n"), exec::describe);

        byte[] content = new byte[1 << 20];
        new Random(1).nextBytes(content);
        Path sent = Files.write(directory.resolve("sent"), content);
        Path received = directory.resolve("received");
        kubectl.run("cp", sent.toString(), "web:/tmp/copy").requireSuccess();
        kubectl.run("cp", "web:/tmp/copy", received.toString()).requireSuccess();
        assertArrayEquals(content, Files.readAllBytes(received));

        try (var forward = kubectl.start("port-forward", "--address=127.0.0.1", "web", ":8080")) {
            String line =
                    forward.awaitLine(text -> text.startsWith("Forwarding from "), LIMIT)
                            .orElseThrow();
            String url = line.replaceAll("Forwarding from (\\S+) .*", "http://$1/");
            assertEquals("served", Programs.HOST.output("busybox", "wget", "-qO-", "-Yoff", url));
        }
    }
}
