package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.CloudMachines.WORKER;
import static io.trireme.chaostests.nodes.SystemdInstallIT.atOnce;
import static io.trireme.chaostests.nodes.SystemdMachines.NAMES;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Debian's cloud-init with the package's templates. */
@Timeout(value = 40, unit = TimeUnit.MINUTES)
@Tag("systemd")
@Tag("root")
final class CloudInitIT {
    private static final String FIRST = "machine-1";
    private static final String SECOND = "machine-2";
    private static final String THIRD = "machine-3";

    @RegisterExtension final CloudMachines cloud = new CloudMachines();

    @Test
    void serversThatBootAtOnceFormOneCluster() throws Exception {
        atOnce(NAMES, this::createDisk);
        long start = System.nanoTime();
        atOnce(NAMES, cloud.machines()::bootWithFailures);
        atOnce(NAMES, cloud::awaitCloudInit);
        printTime("packages installed", start);
        atOnce(NAMES, this::awaitSetUp);
        printTime("machines set up", start);
        cloud.check();
        printTime("check passed", start);
        assertEquals(cloud.requireCluster(FIRST, 3), cloud.requireCluster(THIRD, 3));
    }

    @Test
    void machinesBootInReverseOrderAndRejoinAfterAReinstallation() throws Exception {
        var reversed = List.of(WORKER, THIRD, SECOND, FIRST);
        atOnce(reversed, this::createDisk);
        var early = reversed.subList(0, 3);
        for (String machine : early) {
            cloud.machines().bootWithFailures(machine);
        }
        atOnce(early, cloud::awaitCloudInit);
        atOnce(early, machine -> awaitLog(machine, "Waiting for a ready server"));
        cloud.machines().bootWithFailures(FIRST);
        cloud.awaitCloudInit(FIRST);
        atOnce(List.of(FIRST, SECOND), this::cutPowerDuringSetup);
        atOnce(reversed, this::awaitSetUp);
        String id = cloud.requireCluster(FIRST, 4);
        cloud.type(
                FIRST,
                "kubectl create configmap before; ! journalctl -t trireme-setup | grep -e --token");
        assertEquals(
                cloud.saveRecoveryKey(),
                Files.readString(cloud.machines().file(THIRD, "/etc/trireme/pki/recovery.key")));

        atOnce(List.of(FIRST, WORKER), cloud.machines()::destroy);
        blackholeToFirst("add");
        atOnce(
                List.of(FIRST, WORKER),
                machine -> {
                    createDisk(machine);
                    cloud.machines().bootWithFailures(machine);
                    cloud.awaitCloudInit(machine);
                });
        awaitLog(FIRST, "to confirm that they are empty");
        assertFalse(Files.exists(cloud.machines().file(FIRST, "/etc/trireme")));
        blackholeToFirst("delete");
        awaitLog(WORKER, "kubectl delete node " + WORKER);
        cloud.type(SECOND, "kubectl delete node " + WORKER);
        atOnce(List.of(FIRST, WORKER), this::awaitSetUp);

        assertEquals(id, cloud.requireCluster(FIRST, 4));
        cloud.type(FIRST, "kubectl get configmap before");
        cloud.check();
    }

    private void cutPowerDuringSetup(String server) throws Exception {
        await().atMost(CloudMachines.LIMIT)
                .until(() ->
                        Files.exists(cloud.machines().file(server, "/etc/trireme/server.yaml")));
        cloud.machines().cutPower(server);
        cloud.machines().bootWithFailures(server);
    }

    private void createDisk(String machine) throws IOException, InterruptedException {
        String template =
                Files.readString(
                        cloud.packaged(
                                "share/cloud-init/"
                                        + (machine.equals(WORKER) ? "worker" : "server")
                                        + ".yaml"));
        cloud.createDisk(
                machine,
                template.replace(
                                "server-addresses:",
                                CloudMachines.NO_EVICTION + "\n      server-addresses:")
                        .replace(
                                "${server_addresses}",
                                NAMES.stream()
                                        .map(SystemdMachines::address)
                                        .collect(Collectors.joining(",")))
                        .replace("${package_url}", CloudMachines.URL + "/trireme.deb")
                        .replace(
                                "${server_secrets}",
                                Files.readString(cloud.work().resolve("secrets/server.secrets")))
                        .replace(
                                "${worker_token}",
                                Files.readString(cloud.work().resolve("secrets/worker.token"))));
    }

    private void blackholeToFirst(String verb) throws Exception {
        atOnce(
                List.of(SECOND, THIRD),
                machine ->
                        cloud.type(
                                machine,
                                "ip route "
                                        + verb
                                        + " blackhole "
                                        + SystemdMachines.address(FIRST)));
    }

    private void awaitSetUp(String machine) {
        await("the setup of " + machine)
                .atMost(CloudMachines.LIMIT)
                .until(() ->
                        Files.notExists(
                                cloud.machines().file(machine, "/etc/trireme-setup/secret")));
    }

    private void awaitLog(String machine, String text) {
        await(text)
                .atMost(CloudMachines.LIMIT)
                .pollInterval(Duration.ofSeconds(2))
                .until(() -> cloud.type(machine, "journalctl -t trireme-setup").contains(text));
    }

    private static void printTime(String stage, long startNanos) {
        System.out.printf(
                "%s %d s after the boot%n",
                stage, Duration.ofNanos(System.nanoTime() - startNanos).toSeconds());
    }
}
