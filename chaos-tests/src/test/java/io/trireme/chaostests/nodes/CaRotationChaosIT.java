package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.chaos.history.Workload;
import io.trireme.chaostests.cluster.Kubectl;
import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;
import io.trireme.client.tls.TlsContexts;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;

import javax.net.ssl.SSLContext;

/**
 * A CA rotation on three servers and two real nodes, under writes and requests to an application.
 */
@Tag("chaos")
@Tag("root")
final class CaRotationChaosIT {
    private static final String ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount/";
    private static final Duration LIMIT = Duration.ofMinutes(10);

    @TempDir private Path directory;

    @Test
    void podsKeepRunningOldCredentialsFailAndANodeThatWasOffReturns() throws Exception {
        Path backup = directory.resolve("before.backup");
        try (var nodes = RealNodes.up(3, 2)) {
            RunningCluster cluster = nodes.cluster();
            try {
                rotate(nodes, backup);
            } finally {
                cluster.copyLogs(Path.of("target", "ca-rotation-logs"));
            }
        }
        restore(backup);
    }

    private void rotate(RealNodes nodes, Path backup) throws Exception {
        RunningCluster cluster = nodes.cluster();
        cluster.kubectl().run("cordon", "node-2").requireSuccess();
        String uid = get(cluster.kubectl(), "node/node-2", "{.metadata.uid}");
        cluster.kill("node-2-agent");
        SSLContext oldTls = cluster.adminTls();
        TestNamespace namespace = TestNamespace.create(nodes);
        namespace.createExample();
        namespace.run("holder", "node-1", "echo started; sleep 9999");
        namespace.awaitReady("holder");
        List<String> containers = nodes.containers("node-1", namespace.name());
        String oldCa = namespace.exec("holder", "cat", ACCOUNT + "ca.crt");
        Kubectl oldAdmin =
                Kubectl.of(Files.copy(cluster.kubeconfig(), directory.resolve("old")), directory);
        cluster.kubectl()
                .run("create", "secret", "generic", "kept", "--from-literal=key=value")
                .requireSuccess();
        cluster.trireme("backup create", backup.toString()).requireSuccess();
        Files.copy(cluster.folder().resolve("pki/recovery.key"), directory.resolve("recovery.key"));
        await().until(() -> readiness(cluster).equals("True Unknown"));

        abortAndExpectTheOldKeys(cluster, namespace, oldCa);
        assertEquals(containers, nodes.containers("node-1", namespace.name()));
        // Not earlier: the abort pauses the agent, which is also the node's DNS server.
        var load = SteadyLoad.start(namespace, "node-1");
        containers = nodes.containers("node-1", namespace.name());
        String oldToken = namespace.exec("holder", "cat", ACCOUNT + "token");
        assertTrue(measure(cluster, "rotate").contains("  node-2"));
        await().until(() -> !namespace.exec("holder", "cat", ACCOUNT + "token").equals(oldToken));
        assertEquals(200, status(cluster, oldCa, oldToken));

        try (var open =
                        new HttpTransport(
                                HttpTransportConfig.of(List.of(cluster.balancer()), oldTls));
                var watch =
                        open.stream(
                                ApiCall.get(
                                        "/api/v1/namespaces/default/services?watch=true&resourceVersion=0"))) {
            assertEquals(200, watch.status());
            assertTrue(measure(cluster, "finish", "finish").contains(namespace.name() + "/holder"));
            assertTimeoutPreemptively(Duration.ofSeconds(30), () -> drain(watch));
        }

        assertTrue(oldAdmin.run("get", "nodes").err().contains("You must be logged in"));
        assertEquals(401, status(cluster, oldCa, oldToken));
        String token = namespace.exec("holder", "cat", ACCOUNT + "token");
        assertEquals(200, status(cluster, oldCa, token));
        assertEquals(
                200, status(cluster, namespace.exec("holder", "cat", ACCOUNT + "ca.crt"), token));
        assertEquals("started", namespace.kubectl("logs", "holder"));
        assertEquals(containers, nodes.containers("node-1", namespace.name()));
        load.requireNoLoss();

        cluster.restart();

        await().until(() -> readiness(cluster).equals("True True"));
        assertEquals(uid, get(cluster.kubectl(), "node/node-2", "{.metadata.uid}"));
        await().until(() ->
                cluster.kubectl().run("get", "--raw=/api/v1/nodes/node-2/proxy/healthz").success());
        cluster.trireme("backup create", directory.resolve("after.backup").toString())
                .requireSuccess();
        Files.copy(cluster.admin().ca(), directory.resolve("new-ca.crt"));
    }

    /** The abort comes when the servers sign with the new keys. */
    private static void abortAndExpectTheOldKeys(
            RunningCluster cluster, TestNamespace namespace, String oldCa) throws Exception {
        try (var command = cluster.start("certificates rotate-ca --yes")) {
            // Not earlier: the rotation does not wait for a node that has become NotReady.
            command.awaitProgress("] trust the old and the new", LIMIT);
            cluster.pause("node-1-agent");
            command.awaitProgress("waiting for node-1", LIMIT);
            cluster.trireme("operation pause").requireSuccess();
            cluster.resume("node-1-agent");
            await().until(() ->
                    get(
                                    cluster.kubectl(),
                                    "node/node-1",
                                    "{.metadata.annotations.trireme\\.io/trust}")
                            .matches("[0-9a-f]{16}"));
            cluster.trireme("operation abort").requireSuccess();
            assertEquals(1, command.await(LIMIT).exit());
        }
        assertEquals(oldCa, Files.readString(cluster.admin().ca()).strip());
        await().ignoreExceptions()
                .until(() -> namespace.exec("holder", "cat", ACCOUNT + "ca.crt").equals(oldCa));
        assertEquals(
                200, status(cluster, oldCa, namespace.exec("holder", "cat", ACCOUNT + "token")));
    }

    /** Runs the command under writes, and returns its output. */
    private static String measure(RunningCluster cluster, String name, String... options)
            throws Exception {
        try (var workload = Workload.start(cluster.endpoints(), "default", name);
                var command = cluster.start("certificates rotate-ca --yes", options)) {
            long started = System.nanoTime();
            String out = command.await(LIMIT).requireSuccess().out().strip();
            System.out.printf(
                    "%s%s took %d s; longest write pause: %d ms%n",
                    out,
                    name,
                    Duration.ofNanos(System.nanoTime() - started).toSeconds(),
                    workload.longestWriteGap(started).toMillis());
            workload.judge().requireKept(10);
            return out;
        }
    }

    /** With its own secrets the backup has the old CAs, and with those of a newer one the new. */
    private void restore(Path backup) throws Exception {
        for (String ca : List.of("old", "new")) {
            Path root = Files.createDirectory(directory.resolve("restored-" + ca));
            RunningCluster restored = RunningCluster.existing(root);
            try {
                restored.trireme(
                                "backup restore",
                                backup.toString(),
                                "--recovery-key=" + directory.resolve("recovery.key"),
                                "--servers=1",
                                "--nodes=0",
                                "--port=0")
                        .requireSuccess();
                restored.restart();
                assertEquals("dmFsdWU=", get(restored.kubectl(), "secret/kept", "{.data.key}"));
                assertEquals(
                        ca.equals("new"),
                        Files.readString(restored.admin().ca())
                                .equals(Files.readString(directory.resolve("new-ca.crt"))));
            } finally {
                restored.trireme("down", "--delete");
            }
            Files.copy(
                    directory.resolve("after.backup.secrets"),
                    directory.resolve("before.backup.secrets"),
                    StandardCopyOption.REPLACE_EXISTING);
        }
    }

    /** Returns once the server has ended the watch. */
    private static void drain(ApiStream watch) throws InterruptedException {
        try {
            while (watch.nextLine().isPresent()) {
                // The events of before the restart.
            }
        } catch (ApiUnreachableException _) {
            // A closed connection ends it too.
        }
    }

    private static String readiness(RunningCluster cluster) throws Exception {
        return get(
                cluster.kubectl(),
                "nodes",
                "{.items[*].status.conditions[?(@.type==\"Ready\")].status}");
    }

    private static String get(Kubectl kubectl, String object, String path) throws Exception {
        return kubectl.run("get", object, "-o", "jsonpath=" + path).requireSuccess().out().strip();
    }

    /** Calls the API as a pod does that has read these files. */
    private static int status(RunningCluster cluster, String ca, String token) throws Exception {
        try (var transport =
                new HttpTransport(
                        HttpTransportConfig.of(
                                List.of(cluster.balancer()),
                                TlsContexts.trusting(ca.getBytes(UTF_8))))) {
            return transport
                    .call(ApiCall.get("/api").withHeader("authorization", "Bearer " + token))
                    .status();
        }
    }
}
