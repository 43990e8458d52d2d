package io.trireme.chaos.nodes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The files of {@code trireme prepare} through a revocation, a restore and a CA rotation. */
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
            succeed(FIRST, "trireme prepare late --create-within=1s");
            assertRejected(FIRST, init.replace("old/", "late/"), "create a cluster only until");
            succeed(FIRST, "trireme prepare old; " + init + "; trireme backup create early.backup");

            String token = succeed(FIRST, "cut -d. -f1 old/worker.token");
            succeed(FIRST, "trireme token revoke " + token + "; " + init);
            assertFalse(succeed(FIRST, "trireme token list").contains(token));

            succeed(FIRST, "trireme leave --force --delete-cluster");
            succeed(
                    FIRST,
                    "trireme init --no-agent --restore early.backup --recovery-key old/recovery.key");
            succeed(THIRD, worker + " --token-file=old/worker.token");
            succeed(SECOND, init + "," + address(SECOND) + "; trireme leave");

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
