package io.trireme.chaostests.operations;

import static io.trireme.chaostests.operations.OperationsIT.PLAN;
import static io.trireme.chaostests.operations.OperationsIT.assertPrints;
import static io.trireme.chaostests.operations.OperationsIT.post;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.chaos.history.Workload;
import io.trireme.chaostests.cluster.ClusterState;
import io.trireme.chaostests.cluster.FixtureOrder;
import io.trireme.chaostests.cluster.Result;
import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.chaostests.cluster.SharedCluster;
import io.trireme.chaostests.cluster.TriremeScript;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.zip.ZipFile;

/** Administration of the shared cluster from a {@link Laptop}. Each case undoes its changes. */
@ExtendWith(SharedCluster.class)
@Order(FixtureOrder.DISTURBS)
final class LaptopIT {
    private static final Duration LIMIT = Duration.ofMinutes(3);

    @TempDir private static Path directory;
    private static TriremeScript laptop;

    @BeforeAll
    static void install(RunningCluster cluster) throws Exception {
        var kubectl = cluster.kubectl().inNamespace("default");
        kubectl.run("create", "serviceaccount", "laptop").requireSuccess();
        kubectl.run(
                        "create",
                        "clusterrolebinding",
                        "laptop",
                        "--clusterrole=cluster-admin",
                        "--serviceaccount=default:laptop")
                .requireSuccess();
        String response =
                kubectl.runWithInput(
                                "{\"spec\":{}}",
                                "create",
                                "--raw=/api/v1/namespaces/default/serviceaccounts/laptop/token",
                                "-f",
                                "-")
                        .requireSuccess()
                        .out();
        laptop =
                Laptop.install(
                        directory,
                        cluster,
                        JsonMapper.shared().readTree(response).at("/status/token").asString());
    }

    @AfterAll
    static void removeUser(RunningCluster cluster) throws Exception {
        cluster.kubectl()
                .inNamespace("default")
                .run("delete", "serviceaccount/laptop", "clusterrolebinding/laptop")
                .requireSuccess();
    }

    @Test
    void changesASetting(RunningCluster cluster) throws Exception {
        assertPrints(
                cluster.balancer() + " (context balancer)",
                run("config set backup-retention=17 --yes"));
        try {
            assertTrue(
                    cluster.trireme("config get")
                            .out()
                            .matches("(?s).*backup-retention +17 +cluster setting +all.*"));
        } finally {
            cluster.trireme("config unset backup-retention --yes").requireSuccess();
        }
    }

    @Test
    void takesABackup() throws Exception {
        run("backup create saved");
        assertTrue(Files.size(directory.resolve("home/saved")) > 0);
        assertNotEquals(0, Files.getAttribute(directory.resolve("home/saved"), "unix:uid"));
    }

    @Test
    void addsAnAddon(RunningCluster cluster) throws Exception {
        Path file =
                Files.writeString(
                        directory.resolve("home/laptop.yaml"),
                        "{apiVersion: v1, kind: ConfigMap, metadata: {name: laptop}}");
        assertTrue(file.toFile().setReadable(true, false));
        assertPrints("(context balancer)", run("addon add laptop.yaml --yes"));
        try {
            cluster.kubectl()
                    .inNamespace("default")
                    .run("get", "configmap/laptop")
                    .requireSuccess();
        } finally {
            cluster.trireme("addon remove laptop --yes").requireSuccess();
        }
    }

    @Test
    void collectsTheReportsOfEachServer(RunningCluster cluster) throws Exception {
        run("support-bundle bundle.zip");
        try (var zip = new ZipFile(directory.resolve("home/bundle.zip").toFile())) {
            for (String server : cluster.servers()) {
                var entry =
                        zip.stream()
                                .filter(one -> one.getName().endsWith(server + "/status.json"))
                                .findAny()
                                .orElseThrow();
                assertEquals(
                        server,
                        JsonMapper.shared()
                                .readTree(zip.getInputStream(entry))
                                .path("name")
                                .asString());
            }
        }
    }

    @Test
    void createsAServerToken(RunningCluster cluster) throws Exception {
        JsonNode created = JsonMapper.shared().readTree(run("token create --server -o json").out());
        cluster.trireme("token revoke", created.path("id").asString()).requireSuccess();
        assertEquals(
                4,
                created.path("token").asString().split("\\.", -1).length,
                "the fourth part lets a server join");
    }

    @Test
    void restartOutlivesItsCommandAndAPauseAndLosesNoWrite(RunningCluster cluster)
            throws Exception {
        ClusterState before = cluster.awaitStatus(ClusterState::whole, LIMIT);
        try (var workload = Workload.start(cluster.endpoints(), "default", "restart")) {
            long started = System.nanoTime();
            try (var command = laptop.start("restart", "--yes", "server-1", "server-2")) {
                command.awaitProgress("[1/2]", LIMIT);
            }
            assertEquals(200, post(cluster, cluster.adminTls(), "/control", "{'control':'PAUSE'}"));
            // The first step may be running, and take the leader away for a moment.
            await().atMost(LIMIT)
                    .untilAsserted(() -> {
                        assertPrints(
                                "operation in progress: restart of 2 machines",
                                cluster.trireme("status"));
                        assertEquals(
                                409,
                                post(
                                        cluster,
                                        cluster.adminTls(),
                                        "/plan",
                                        PLAN.formatted("restart", "''")));
                    });

            // The command must follow the restart of the only server that its kubeconfig names.
            cluster.awaitStatus(ClusterState::whole, LIMIT);
            assertPrints("finished", run("operation resume --context server-2"));

            System.out.println("longest write pause: " + workload.longestWriteGap(started));
            workload.judge().requireKept(10);
        }
        ClusterState after = cluster.awaitStatus(ClusterState::whole, LIMIT);
        assertNotEquals(before.server("server-1").pid(), after.server("server-1").pid());
        assertNotEquals(before.server("server-2").pid(), after.server("server-2").pid());
        assertEquals(before.server("server-3").pid(), after.server("server-3").pid());
        Path runner = cluster.folder().resolve("run/server-1-operation.pid");
        await().atMost(LIMIT).until(() -> Files.notExists(runner));
    }

    private static Result run(String line) throws Exception {
        return laptop.run(line.split(" ")).requireSuccess();
    }
}
