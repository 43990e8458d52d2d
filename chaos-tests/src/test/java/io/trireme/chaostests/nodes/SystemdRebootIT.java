package io.trireme.chaostests.nodes;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Restarts and reboots by {@code trireme restart}, on a server and a worker with the .deb that
 * {@code -Dinstall.deb} names. Each machine is a set of namespaces, which its reboot ends.
 */
@Tag("systemd")
@Tag("root")
final class SystemdRebootIT {
    private static final String SERVER = "machine-1";
    private static final String WORKER = "machine-2";
    private static final String OPTIONS = InstallIT.NO_EVICTION + " --timeout=10m";
    private static final Duration LIMIT = Duration.ofMinutes(5);

    private SystemdMachines machines;

    @Test
    @Timeout(value = 40, unit = TimeUnit.MINUTES)
    void machinesRestartAndRebootAndThenHaveNoRunner() throws Exception {
        try (var opened = SystemdMachines.open()) {
            machines = opened;
            try {
                install();
                restart();
                reboot(WORKER);
                reboot(SERVER);
                succeed(WORKER, "trireme leave");
                assertEquals("disabled", succeed(WORKER, show("UnitFileState", "operation.path")));
            } finally {
                machines.copyJournals(Path.of("target", "systemd-reboot-logs"));
            }
        }
    }

    private void install() throws Exception {
        String deb = System.getProperty("install.deb");
        assertNotNull(deb, "run `./trireme package deb`, and pass its file as -Dinstall.deb");
        for (String machine : List.of(SERVER, WORKER)) {
            machines.create(machine, SystemdMachines.requireDebian());
            Files.copy(Path.of(deb), machines.file(machine, "/opt/trireme.deb"));
            succeed(
                    machine,
                    "DEBIAN_FRONTEND=noninteractive apt-get install -y /opt/trireme.deb criu-");
            Files.writeString(
                    machines.file(machine, "/etc/containerd/config.toml"),
                    SystemdInstallIT.CONTAINERD);
            succeed(machine, "systemctl restart containerd");
        }
        String join =
                succeed(SERVER, "trireme init" + OPTIONS)
                        .lines()
                        .map(String::strip)
                        .filter(line ->
                                line.startsWith("trireme join ") && line.contains("--worker"))
                        .findFirst()
                        .orElseThrow();
        succeed(WORKER, join + OPTIONS);
    }

    private void restart() throws Exception {
        String server = succeed(SERVER, show("MainPID", "server"));
        String agent = succeed(WORKER, show("MainPID", "agent"));

        succeed(SERVER, "trireme restart --yes --allow-downtime");

        assertNotEquals(server, succeed(SERVER, show("MainPID", "server")));
        assertNotEquals(agent, succeed(WORKER, show("MainPID", "agent")));
        awaitNoRunner(SERVER);
        awaitNoRunner(WORKER);
    }

    private void reboot(String machine) throws Exception {
        succeed(SERVER, "trireme restart --reboot --yes --allow-downtime --no-wait " + machine);

        machines.bootAfterShutdown(machine, LIMIT);

        String end = succeed(SERVER, "trireme operation watch");
        assertTrue(end.endsWith("finished"), end);
        assertEquals("", succeed(SERVER, "kubectl get nodes -o 'jsonpath={..unschedulable}'"));
        awaitNoRunner(machine);
    }

    private void awaitNoRunner(String machine) {
        await().atMost(LIMIT)
                .until(() ->
                        succeed(machine, show("ActiveState", "operation.service"))
                                .equals("inactive"));
    }

    private static String show(String property, String unit) {
        return "systemctl show -P " + property + " trireme-" + unit;
    }

    private String succeed(String machine, String commandLine)
            throws IOException, InterruptedException {
        return machines.type(machine, commandLine).requireSuccess().out().strip();
    }
}
