package io.trireme.chaostests.nodes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A restore on an installed machine, from the middle of a CA rotation and without the old files.
 */
@Tag("chaos")
@Tag("root")
final class WholeRestoreInstallIT {
    private static final String FIRST = "node-1";
    private static final String SECOND = "node-2";
    private static final String KEY = "/etc/trireme/pki/recovery.key";

    private EmptyMachines machines;

    @Test
    void namesFilesAndKeysComeBackAndReachAJoiningServer() throws Exception {
        try (var booted = EmptyMachines.boot()) {
            machines = booted;
            succeed(FIRST, "mkdir /var/lib/off-site; echo t0ken,ann,1,system:masters >/etc/tokens");
            succeed(
                    FIRST,
                    "trireme init --no-agent --tls-san k8s.example.org --set token-file=/etc/tokens --set archive-url=/var/lib/off-site");
            succeed(FIRST, "cp $KUBECONFIG /etc/old.kubeconfig; cp " + KEY + " /etc/old.key");
            rotationStopsWithoutTheArchive();
            assertTrue(
                    succeed(FIRST, "trireme certificates rotate-ca --yes")
                            .contains("copy the new keys to the off-site archive"));
            succeed(FIRST, "cp $KUBECONFIG /etc/new.kubeconfig");
            succeed(FIRST, "trireme leave --force --delete-cluster && rm /etc/tokens");

            succeed(
                    FIRST,
                    "trireme init --no-agent --restore /var/lib/off-site --recovery-key /etc/old.key");
            succeed(SECOND, succeed(FIRST, "trireme token create --server") + " --no-agent");

            succeed(FIRST, "kubectl --kubeconfig /etc/old.kubeconfig get namespaces");
            succeed(
                    SECOND,
                    "kubectl --kubeconfig /dev/null --server https://127.0.0.1:6443 --certificate-authority /etc/trireme/pki/ca.crt --tls-server-name k8s.example.org --token t0ken get namespaces");

            // The second machine does not have the archive's directory.
            succeed(SECOND, "trireme secrets rotate-recovery-key --yes --allow-unarchived");
            assertEquals(succeed(FIRST, "cat " + KEY), succeed(SECOND, "cat " + KEY));
            assertNotEquals(succeed(FIRST, "cat " + KEY), succeed(FIRST, "cat /etc/old.key"));

            succeed(FIRST, "trireme certificates rotate-ca finish --yes --allow-downtime");
            succeed(FIRST, "kubectl --kubeconfig /etc/new.kubeconfig get namespaces");
            assertFalse(
                    machines.type(FIRST, "kubectl --kubeconfig /etc/old.kubeconfig get namespaces")
                            .success());
        }
    }

    private void rotationStopsWithoutTheArchive() throws Exception {
        String cas = succeed(FIRST, "cat /etc/trireme/pki/ca.crt");
        succeed(FIRST, "mv /var/lib/off-site /var/lib/away");

        var result = machines.type(FIRST, "trireme certificates rotate-ca --yes");

        assertFalse(result.success(), result::describe);
        assertTrue((result.out() + result.err()).contains("--allow-unarchived"), result::describe);
        assertEquals(cas, succeed(FIRST, "cat /etc/trireme/pki/ca.crt"));
        succeed(FIRST, "mv /var/lib/away /var/lib/off-site");
    }

    private String succeed(String machine, String commandLine) throws Exception {
        return machines.type(machine, commandLine).requireSuccess().out().strip();
    }
}
