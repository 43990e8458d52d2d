package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.SystemdMachines.NAMES;
import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.api.names.NodeAgentNames;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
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
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** {@code init --ha} and two {@code join}s, with the .deb that {@code -Dinstall.deb} names. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 40, unit = TimeUnit.MINUTES)
@Tag("systemd")
@Tag("root")
final class SystemdHaIT {
    private static final String FIRST = "machine-1";
    private static final String VIRTUAL_IP = "172.31.0.100";
    private static final String INIT = "trireme init --ha --virtual-ip " + VIRTUAL_IP;
    private static final Path LOGS = Path.of("target", "systemd-logs", "ha").toAbsolutePath();

    /** A script with a machine's name stands in for ssh, and two files for its power switch. */
    private static final String TARGET =
            """
            kubeconfig: admin.kubeconfig
            encryption-key: encryption.key
            image: localhost/trireme/busybox:1
            timeout: 10m
            machines: [{name: machine-1}, {name: machine-2}, {name: machine-3}]
            commands:
              kill: sh $HOST systemctl kill -s KILL trireme-server
              start: sh $HOST systemctl start --no-block trireme-server
              partition: sh $HOST systemctl kill -s STOP trireme-server
              heal: sh $HOST systemctl kill -s CONT trireme-server
              backup: sh $HOST 'trireme backup create /root/backup >&2; cat /root/backup' | cat >"$TRIREME_CHAOS_FILE"
              kill-machine: touch $HOST.off; while [ -e $HOST.off ]; do sleep 0.2; done
              start-machine: touch $HOST.on; while [ -e $HOST.on ]; do sleep 0.2; done
              replace-member: sh $HOST 'trireme leave --yes; $JOIN'
              renew-certificates: sh $HOST trireme certificates renew
              upgrade: sh $HOST trireme restart --only servers --yes $TRIREME_CHAOS_SERVER
              finish-upgrade: sh $HOST trireme upgrade finish --yes
            """
                    .replace("$HOST", "$TRIREME_CHAOS_HOST");

    @TempDir private static Path directory;
    private static SystemdMachines machines;
    private static String join;

    @BeforeAll
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    static void initAndJoin() throws Exception {
        machines = SystemdMachines.open();
        var _ = SystemdInstallIT.install(machines);
        String plan = succeed(FIRST, INIT + " --dry-run; test ! -e /etc/trireme/server.yaml");
        assertTrue(plan.contains("costs") && plan.contains("node-failover: fast"), plan);
        join =
                SystemdInstallIT.initAndJoin(
                        machines, INIT, InstallIT.NO_EVICTION + " --timeout=10m");
    }

    @AfterAll
    static void powerOff() throws Exception {
        if (machines != null) {
            try (var running = machines) {
                running.copyJournals(LOGS);
            }
        }
    }

    @Test
    @Order(1)
    void clusterReportsLevel6() {
        await().pollInterval(Duration.ofSeconds(2))
                .untilAsserted(() -> {
                    String status = succeed(FIRST, "trireme status");
                    System.out.println(status);
                    String summary = status.lines().findFirst().orElseThrow();
                    assertTrue(
                            summary.startsWith("Healthy")
                                    && summary.endsWith(
                                            "survives 1 server failure. HA level 6 of 6."),
                            status);
                });
    }

    @Test
    @Order(2)
    void restartsKeepThePodReady() throws Exception {
        Files.writeString(machines.file(FIRST, "/root/db.yaml"), SystemdInstallIT.APPLICATION);
        succeed(
                FIRST,
                "kubectl apply -f /root/db.yaml; kubectl wait --for=condition=Ready --timeout=5m pod/db");
        String state =
                "kubectl get pod db -o 'jsonpath={.metadata.uid} {.status.conditions} {..containerID}'";
        String before = succeed(FIRST, state);

        // The agent is away for longer than the grace period and the toleration together.
        succeed(
                "machine-2",
                "systemctl stop trireme-agent; sleep 12; systemctl restart trireme-agent trireme-server");
        succeed(FIRST, "trireme restart --yes machine-2");

        assertEquals(before, succeed(FIRST, state));
        assertEquals(
                "",
                succeed(FIRST, "kubectl get events -o name --field-selector reason=NodeNotReady"));
        await().until(() ->
                !succeed(FIRST, "kubectl get nodes -o 'jsonpath={..annotations}'")
                        .contains(NodeAgentNames.MAINTENANCE_ANNOTATION));
        succeed(FIRST, "kubectl delete -f /root/db.yaml");
    }

    @Test
    @Order(3)
    void chaosRunConfirmsLevel6() throws Exception {
        for (String file : List.of("admin.kubeconfig", "pki/encryption.key")) {
            Path source = machines.file(FIRST, "/etc/trireme/" + file);
            Files.copy(source, directory.resolve(source.getFileName()));
        }
        for (String machine : NAMES) {
            writeShell(machine);
        }
        // The first machine may be the one that is replaced, so it joins through the virtual IP.
        String rejoin = join.replace(SystemdMachines.address(FIRST) + ":", VIRTUAL_IP + ":");
        Path target =
                Files.writeString(
                        directory.resolve("target.yaml"), TARGET.replace("$JOIN", rejoin));
        String trireme = machines.file(FIRST, "/opt/trireme/trireme").toString();

        try (var run =
                machines.onLan()
                        .start(
                                "env",
                                "TRIREME_JAVA_OPTIONS=-XX:TieredStopAtLevel=1",
                                trireme,
                                "chaos",
                                "run",
                                "--yes",
                                "--target=" + target,
                                "--report=" + LOGS)) {
            var printed = new AtomicInteger();
            await().atMost(Duration.ofMinutes(35))
                    .until(() -> {
                        switchPower();
                        List<String> lines = run.lines();
                        lines.stream()
                                .skip(printed.getAndSet(lines.size()))
                                .forEach(System.out::println);
                        return !run.alive();
                    });
            run.await(TestNamespace.LIMIT).requireSuccess();
        }
        assertEquals(
                6,
                JsonMapper.shared()
                        .readTree(LOGS.resolve("report.json"))
                        .required("levelReached")
                        .asInt());
    }

    private static void switchPower() throws IOException, InterruptedException {
        for (String machine : NAMES) {
            Path off = directory.resolve(machine + ".off");
            Path on = directory.resolve(machine + ".on");
            if (Files.exists(off)) {
                machines.cutPower(machine);
                Files.delete(off);
            } else if (Files.exists(on)) {
                machines.bootWithFailures(machine);
                writeShell(machine);
                Files.delete(on);
            }
        }
    }

    private static void writeShell(String machine) throws IOException {
        Files.writeString(
                directory.resolve(machine), "exec " + machines.remoteShell(machine) + "\"$*\"\n");
    }

    private static String succeed(String machine, String commandLine)
            throws IOException, InterruptedException {
        return machines.type(machine, commandLine).requireSuccess().out().strip();
    }
}
