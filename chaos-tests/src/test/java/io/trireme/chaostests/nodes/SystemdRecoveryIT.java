package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The procedures of docs/runbooks/recovery.md, one after another on one cluster: three servers and
 * a worker with systemd, the example application, a local volume, and an archive in a real S3
 * server.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@Tag("systemd")
@Tag("root")
final class SystemdRecoveryIT {
    private static final String FIRST = "machine-1";

    /** It has the volume. */
    private static final String SECOND = "machine-2";

    private static final String THIRD = "machine-3";
    private static final String WORKER = "machine-4";
    private static final List<String> ALL = List.of(FIRST, SECOND, THIRD, WORKER);
    private static final String API_NAME = "k8s.example.test";
    private static final String KEY = "/etc/trireme/pki/recovery.key";
    private static final String AS_USER =
            "kubectl --kubeconfig=/root/user.kubeconfig --request-timeout=20s ";

    @TempDir private static Path directory;
    private static SystemdMachines machines;
    private static Minio bucket;
    private static String url;

    /** A user's copy, which reaches the API by its DNS name. */
    private static String kubeconfig;

    private static int writes;
    private static boolean working = true;

    @BeforeAll
    @Timeout(value = 40, unit = TimeUnit.MINUTES)
    static void installTheClusterAndTheApplication() throws Exception {
        machines = SystemdMachines.open();
        bucket = new Minio(machines.onLan(), directory, SystemdMachines.GATEWAY);
        url = bucket.url(Path.of("/etc/s3-credentials"), Path.of("/etc/s3-ca.crt"));
        createMachines(ALL);
        var joins =
                Procedure.joinLines(
                        succeed(
                                FIRST,
                                "trireme init --tls-san=%s --set 'archive-url=%s'"
                                                .formatted(API_NAME, url)
                                        + InstallIT.NO_EVICTION));
        SystemdInstallIT.atOnce(
                List.of(SECOND, THIRD, WORKER),
                machine ->
                        succeed(
                                machine,
                                (machine.equals(WORKER) ? joins.getLast() : joins.getFirst())
                                        + InstallIT.NO_EVICTION));
        kubeconfig = succeed(FIRST, "trireme kubeconfig --server " + API_NAME);
        Files.copy(Path.of("../deploy/examples/web.yaml"), machines.file(FIRST, "/root/web.yaml"));
        Files.writeString(machines.file(FIRST, "/root/db.yaml"), SystemdInstallIT.APPLICATION);
        succeed(
                FIRST,
                """
                kubectl apply -f /root/web.yaml -f /root/db.yaml
                kubectl create secret generic data --from-literal=writes=0
                kubectl wait --for=condition=Ready pod/db pod/client --timeout=200s
                kubectl exec db -- sh -c 'echo precious >/data/file'\
                """);
        requireWorking(FIRST, WORKER);
    }

    private static void createMachines(List<String> names) throws Exception {
        var _ = SystemdInstallIT.install(machines, names);
        for (String machine : names) {
            Files.write(
                    machines.file(machine, "/etc/s3-credentials"),
                    Files.readAllBytes(bucket.credentials()));
            Files.write(machines.file(machine, "/etc/s3-ca.crt"), Files.readAllBytes(bucket.ca()));
        }
    }

    @BeforeEach
    void requireEarlierProceduresToHaveWorked() {
        assertTrue(working, "an earlier procedure has left the cluster broken");
        working = false;
    }

    @AfterAll
    static void powerOff() throws Exception {
        if (machines != null) {
            try (var running = machines;
                    var _ = bucket) {
                running.copyJournals(Path.of("target", "systemd-logs", "recovery"));
            }
        }
    }

    @Test
    @Order(1)
    void lostQuorum() throws Exception {
        awaitReplicated(SECOND);
        machines.cutPower(FIRST);
        machines.cutPower(THIRD);
        await().until(() ->
                machines.type(SECOND, "trireme status").out().contains("    trireme recover\n"));

        var procedure = procedure("A lost quorum", Map.of()).on("the survivor", SECOND);
        requireNewPodRuns(SECOND, WORKER);
        SystemdInstallIT.atOnce(List.of(FIRST, THIRD), machines::bootWithFailures);
        for (String former : List.of(FIRST, THIRD)) {
            awaitOutput("70", former, "systemctl show -P ExecMainStatus trireme-server");
            String status = machines.type(former, "trireme status").out();
            assertTrue(status.contains("trireme leave --force"), status);
        }
        procedure.on("each former server that returns", FIRST, THIRD).requireFinished();

        requireWorking(SECOND, WORKER);
        assertEquals(
                "precious\nstarted",
                succeed(SECOND, "kubectl exec db -- cat /data/file /data/starts"));
    }

    @Test
    @Order(2)
    void replacedServer() throws Exception {
        machines.destroy(THIRD);
        createMachines(List.of(THIRD));

        procedure("Replace a server", Map.of("NAME", THIRD))
                .on("a working server", FIRST)
                .on("the new machine", THIRD)
                .requireFinished();

        requireWorking(THIRD, THIRD);
        requireVolume();
    }

    @Test
    @Order(3)
    void leakedRecoveryKey() throws Exception {
        succeed(FIRST, "cp " + KEY + " /root/leaked.key");

        procedure("A leaked recovery key", Map.of()).on("a server", FIRST).requireFinished();

        requireWorking(FIRST, WORKER);
        requireVolume();
        assertEquals(succeed(FIRST, "cat " + KEY), succeed(THIRD, "cat " + KEY));
        var withLeaked =
                machines.type(FIRST, "trireme backup verify --recovery-key /root/leaked.key");
        assertFalse(withLeaked.success(), withLeaked::describe);
    }

    @Test
    @Order(4)
    void leakedCa() throws Exception {
        procedure("A leaked CA", Map.of()).on("a server", FIRST).requireFinished();

        var revoked = machines.type(FIRST, AS_USER + "get secret data");
        succeed(FIRST, "kubectl --kubeconfig=new.kubeconfig get secret data");
        kubeconfig = succeed(FIRST, "trireme kubeconfig --server " + API_NAME);
        requireWorking(FIRST, WORKER);
        requireVolume();
        assertTrue(
                revoked.err().matches("(?s).*(Unauthorized|Forbidden|logged in).*"),
                revoked::describe);
    }

    @Test
    @Order(5)
    void newSubnet() throws Exception {
        awaitReplicated(FIRST);
        SystemdInstallIT.atOnce(ALL, machines::cutPower);
        machines.moveTo("192.168.44.");
        SystemdInstallIT.atOnce(ALL, machines::bootWithFailures);

        procedure("A new subnet", Map.of("ADDRESS", machines.presentAddress(FIRST)))
                .on("the chosen server", FIRST)
                .on("each other server", SECOND, THIRD)
                .on("each worker", WORKER)
                .requireFinished();

        requireWorking(FIRST, WORKER);
        requireVolume();
    }

    @Test
    @Order(6)
    void lostSite() throws Exception {
        String key = succeed(FIRST, "cat " + KEY);
        Instant written = Instant.now();
        await().until(() ->
                Stream.of(FIRST, SECOND, THIRD).anyMatch(server -> isOffSite(server, written)));
        machines.copyJournals(Path.of("target", "systemd-logs", "recovery"));
        SystemdInstallIT.atOnce(ALL, machines::destroy);
        createMachines(List.of("machine-5", "machine-6"));
        Files.writeString(machines.file("machine-5", "/recovery.key"), key + "\r\n");

        procedure("A lost site", Map.of("URL", url, "LOST_NODES", String.join(" ", ALL)))
                .on("a new machine", "machine-5")
                .on("each further machine", "machine-6")
                .requireFinished();

        requireWorking("machine-6", "machine-5");
    }

    private static boolean isOffSite(String server, Instant time) {
        String newest =
                JsonMapper.shared()
                        .readTree(
                                assertDoesNotThrow(() ->
                                        succeed(server, "kubectl get --raw /trireme/v1/archive")))
                        .at("/offSite/newest")
                        .asString("");
        return !newest.isEmpty() && Instant.parse(newest).isAfter(time);
    }

    private static Procedure procedure(String heading, Map<String, String> values)
            throws IOException {
        return new Procedure(machines::type, heading, values);
    }

    /** A read through a server returns once that server has all acknowledged writes. */
    private static void awaitReplicated(String server) throws Exception {
        succeed(server, "kubectl get secret data");
    }

    /**
     * The user's kubeconfig reads the last write and makes the next, and the application serves.
     */
    private static void requireWorking(String server, String node) throws Exception {
        Files.writeString(machines.file(server, "/root/user.kubeconfig"), kubeconfig);
        Files.writeString(
                machines.file(server, "/etc/hosts"),
                "127.0.0.1 localhost\n" + machines.presentAddress(server) + " " + API_NAME + "\n");
        assertEquals(
                String.valueOf(writes),
                succeed(
                        server,
                        AS_USER
                                + "get secret data -o go-template='{{base64decode .data.writes}}'"));
        writes++;
        succeed(
                server,
                AS_USER
                        + "patch secret data -p '{\"stringData\":{\"writes\":\"%d\"}}'"
                                .formatted(writes));
        awaitOutput("3", server, "kubectl get deployment web -o jsonpath={.status.readyReplicas}");
        awaitOutput(
                "hello from web",
                server,
                AS_USER + "exec deployment/web -- timeout 5 wget -qO- http://web | cut -d- -f1");
        requireNewPodRuns(server, node);
        await().untilAsserted(
                        () -> System.out.println(succeed(server, "trireme status --timeout=60s")));
        working = true;
    }

    private static void requireNewPodRuns(String server, String node) throws Exception {
        String pod = "probe-" + System.nanoTime();
        succeed(
                server,
                "kubectl run %s --image=localhost/trireme/busybox:1 --restart=Never --overrides='{\"spec\":{\"nodeName\":\"%s\"}}' -- echo ran"
                        .formatted(pod, node));
        awaitOutput("ran", server, "kubectl logs " + pod);
    }

    private static void requireVolume() {
        awaitOutput("precious", WORKER, "timeout 5 busybox wget -qO- http://10.96.7.7/file");
    }

    private static void awaitOutput(String expected, String machine, String commandLine) {
        await().pollInterval(Duration.ofSeconds(1))
                .untilAsserted(
                        () -> assertEquals(expected, succeed(machine, commandLine), commandLine));
    }

    private static String succeed(String machine, String commandLine)
            throws IOException, InterruptedException {
        return machines.type(machine, commandLine).requireSuccess().out().strip();
    }
}
