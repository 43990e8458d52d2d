package io.trireme.chaostests.nodes;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executors;

/**
 * The files of {@code trireme prepare} through their expiry, a revocation, a restore and a CA
 * rotation.
 */
@Tag("chaos")
@Tag("root")
final class PreparedSecretsIT {
    private static final String FIRST = "node-1";
    private static final String SECOND = "node-2";
    private static final String THIRD = "node-3";

    private EmptyMachines machines;

    @Test
    void filesOutliveARestoreButNotARotation() throws Exception {
        try (var booted = EmptyMachines.boot()) {
            machines = booted;
            String first = " --server-addresses=" + address(FIRST);
            String init = "trireme init --no-agent --secrets-file=old/server.secrets" + first;
            String worker = "trireme join --worker --dry-run" + first + InstallIT.NO_EVICTION;
            succeed(FIRST, "trireme prepare late --ttl=1s");
            assertRejected(FIRST, init.replace("old/", "late/"), "the secrets file expired at");
            succeed(FIRST, "trireme prepare old --api-address=" + address(FIRST) + "; " + init);
            succeed(
                    SECOND,
                    """
                    kubectl --kubeconfig old/admin.kubeconfig get secrets -A
                    trireme certificates renew-kubeconfig old/cluster.kubeconfig --kubeconfig old/admin.kubeconfig
                    trireme secrets save-recovery-key old/recovery.key --kubeconfig old/cluster.kubeconfig\
                    """);
            succeed(FIRST, "trireme backup create early.backup");

            String token = succeed(FIRST, "cut -d. -f1 old/worker.token");
            assertFalse(succeed(FIRST, "trireme token list").contains("never"));
            succeed(FIRST, "trireme token revoke " + token + "; " + init);
            assertFalse(succeed(FIRST, "trireme token list").contains(token));

            succeed(FIRST, "trireme leave --force --delete-cluster");
            succeed(
                    FIRST,
                    "trireme init --no-agent --restore early.backup --recovery-key old/recovery.key");
            succeed(THIRD, worker.replace(" --dry-run", "") + " --token-file=old/worker.token");
            succeed(
                    THIRD,
                    "grep -az ^TRIREME_POD_METADATA_ACCESS=deny /proc/$(cut -d' ' -f1 /run/trireme-agent.pid)/environ; trireme leave");
            succeed(SECOND, init + "," + address(SECOND));
            assertLeavesNoKey(SECOND);

            succeed(FIRST, "trireme certificates rotate-ca --yes");
            succeed(FIRST, "trireme certificates rotate-ca finish --yes --allow-downtime");
            assertOutdated(init + "," + address(THIRD));
            assertOutdated(worker + " --token-file=old/worker.token");

            succeed(FIRST, "trireme prepare new --existing");
            succeed(THIRD, worker + " --token-file=new/worker.token");
            succeed(THIRD, "trireme join --no-agent --secrets-file=new/server.secrets" + first);
            assertTrue(succeed(FIRST, "trireme store member list").contains(THIRD));
        }
    }

    @Test
    void filesOfRelease040FormAClusterThatAStoppedServerLeavesWithoutKeys() throws Exception {
        try (var booted = EmptyMachines.boot();
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            machines = booted;
            Files.copy(
                    Path.of("../deploy/src/test/resources/released/0.4.0/prepared/server.secrets"),
                    machines.directory().resolve("server.secrets"));
            String init =
                    "trireme init --no-agent --secrets-file=server.secrets --server-addresses="
                            + String.join(",", address(FIRST), address(SECOND), address(THIRD));
            var installations =
                    EmptyMachines.NAMES.stream()
                            .map(name -> threads.submit(() -> succeed(name, init + " 2>&1")))
                            .toList();
            for (var installation : installations) {
                assertTrue(installation.get().contains("holds the cluster's keys"));
            }

            succeed(THIRD, "kill -9 $(cut -d' ' -f1 /run/trireme-server.pid)");
            await().atMost(TestNamespace.LIMIT)
                    .until(() -> machines.type(THIRD, "trireme leave --dry-run").success());
            succeed(THIRD, "trireme leave");

            succeed(THIRD, "test ! -e /etc/trireme; test -f /var/lib/trireme/left-*/member");
        }
    }

    /** A retired recovery key must not make the server keep the present keys. */
    private void assertLeavesNoKey(String server) throws Exception {
        succeed(
                server,
                """
                mkdir -p /var/lib/cloud/instances/a
                cp old/server.secrets /var/lib/cloud/instances/a/user-data.txt
                echo retired >/etc/trireme/pki/recovery-retired-0123456789abcdef.key
                trireme leave\
                """);
        assertEquals(
                "recovery-retired-0123456789abcdef.key",
                succeed(server, "find /etc /var/lib -path '*/trireme/*' -type f -printf '%f\\n'"));
        assertFalse(succeed(server, "cat /var/lib/cloud/instances/a/*").contains("trireme"));
    }

    private void assertOutdated(String commandLine) throws Exception {
        assertRejected(THIRD, commandLine, "older than a CA rotation");
    }

    private void assertRejected(String machine, String commandLine, String cause) throws Exception {
        var result = machines.type(machine, inSharedDirectory(commandLine));
        assertEquals(78, result.exit(), result::describe);
        assertTrue(result.err().contains(cause), result::describe);
        succeed(machine, "test ! -e /etc/trireme/install.json");
    }

    private String address(String machine) throws Exception {
        return succeed(machine, "hostname -I").split(" ", 2)[0];
    }

    private String succeed(String machine, String commandLine) throws Exception {
        return machines.type(machine, inSharedDirectory(commandLine))
                .requireSuccess()
                .out()
                .strip();
    }

    private String inSharedDirectory(String commandLine) {
        return "set -e; cd " + machines.directory() + "; " + commandLine;
    }
}
