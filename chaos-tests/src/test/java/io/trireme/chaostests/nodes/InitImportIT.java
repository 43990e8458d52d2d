package io.trireme.chaostests.nodes;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.chaostests.cluster.Kubectl;
import io.trireme.chaostests.cluster.Result;
import io.trireme.chaostests.importing.OldCluster;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** {@code trireme init --import} on an empty machine, from a real Kubernetes control plane. */
@Tag("add-ons")
@Tag("root")
final class InitImportIT {
    private static final String MACHINE = "node-1";
    private static final String UIDS = "--output=jsonpath={.items[*].metadata.uid}";

    /** The old cluster has no scheduler, so the pod first runs after the import. */
    private static final String WORKLOAD =
            """
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: web}
            spec:
              selector: {matchLabels: {app: web}}
              template:
                metadata: {labels: {app: web}}
                spec:
                  containers:
                  - name: main
                    image: localhost/trireme/busybox:1
                    command: [sh, -c, 'echo $word; exec sleep 100000']
                    envFrom: [{secretRef: {name: password}}]
            """;

    /** A shell ignores SIGINT in a background command, unlike in one that a user has typed. */
    private static final String CTRL_C =
            """
            env --default-signal=INT %s &
            while kill -0 $! && [ ! -e %s ]; do sleep 0.01; done
            kill -INT $!
            wait $!\
            """;

    @Test
    void interruptedImportIsRepeatedAndTheOldKubeconfigReadsTheOldPodsLog() throws Exception {
        try (var machines = EmptyMachines.boot()) {
            // The machines see the directory of their launcher.
            Path old = Files.createDirectory(machines.directory().resolveSibling("trireme/old"));
            String pod = writeSnapshot(old);
            String withoutKeys =
                    "trireme init --import %1$s/snapshot.db --old-pki %1$s/pki".formatted(old)
                            + InstallIT.NO_EVICTION;
            // The old cluster also encrypts ConfigMaps, which takes consent.
            String init =
                    withoutKeys
                            + " --allow-loss --encryption-provider-config "
                            + old
                            + "/encryption.yaml";

            assertExit(78, machines.type(MACHINE, withoutKeys));
            assertEquals("", succeed(machines, InstallIT.LEFTOVERS));
            assertExit(
                    130,
                    machines.type(
                            MACHINE,
                            CTRL_C.formatted(
                                    init, "/var/lib/trireme-import/.trireme-import-*/pki")));
            assertEquals("", succeed(machines, InstallIT.LEFTOVERS));
            assertExit(
                    130, machines.type(MACHINE, CTRL_C.formatted(init, "/var/lib/trireme/store*")));
            assertExit(
                    130, machines.type(MACHINE, CTRL_C.formatted(init, "/var/lib/trireme/store")));
            String printed = succeed(machines, init + " --timeout=20m");

            assertTrue(printed.contains("No check failed.\n"), printed);
            assertTrue(printed.contains("HA level 0 of 6.\nLevel 1 needs a copy"), printed);
            assertEquals(
                    "", succeed(machines, "find /var/lib -maxdepth 1 -name 'trireme-import*'"));
            String server =
                    succeed(
                            machines,
                            "kubectl config view -o jsonpath={.clusters[0].cluster.server}");
            String kubectl =
                    "kubectl --kubeconfig=%s/admin.conf --server=%s --tls-server-name=api.shop.test "
                            .formatted(old, server);
            await().atMost(Duration.ofMinutes(2))
                    .untilAsserted(() ->
                            assertEquals(
                                    "sesame", succeed(machines, kubectl + "logs deployment/web")));
            assertEquals(pod, succeed(machines, kubectl + "get pods '" + UIDS + "'"));
        }
    }

    /** Returns the UID of the Deployment's pod. */
    private static String writeSnapshot(Path directory) throws IOException, InterruptedException {
        try (var old = new OldCluster(directory)) {
            old.start();
            Kubectl admin = old.kubectl("admin");
            admin.run("create", "namespace", "shop").requireSuccess();
            admin.run("create", "secret", "generic", "password", "--from-literal=word=sesame")
                    .requireSuccess();
            admin.runWithInput(WORKLOAD, "create", "-f-").requireSuccess();
            String pod =
                    await().atMost(Duration.ofMinutes(2))
                            .until(
                                    () ->
                                            admin.run("get", "pods", UIDS)
                                                    .requireSuccess()
                                                    .out()
                                                    .strip(),
                                    uid -> !uid.isEmpty());
            var _ = old.saveSnapshot();
            return pod;
        }
    }

    private static void assertExit(int expected, Result result) {
        assertEquals(expected, result.exit(), result::describe);
    }

    private static String succeed(EmptyMachines machines, String commandLine)
            throws IOException, InterruptedException {
        return machines.type(MACHINE, commandLine).requireSuccess().out().strip();
    }
}
