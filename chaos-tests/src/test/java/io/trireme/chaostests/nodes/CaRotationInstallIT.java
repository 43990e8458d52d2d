package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;

/**
 * A CA rotation on installed machines, each with its own pki-dir, by the commands of the manual.
 */
@Tag("chaos")
@Tag("root")
final class CaRotationInstallIT {
    private static final String FIRST = "node-1";
    private static final String SECOND = "node-2";
    private static final String WORKER = "node-3";
    private static final String JOIN_OPTIONS = InstallIT.NO_EVICTION;
    private static final String STOP_AGENT = "read pid rest </run/trireme-agent.pid; kill -9 $pid";

    private EmptyMachines machines;

    @Test
    void serverJoinsBeforeTheFinishAndAWorkerThatWasOffJoinsAgainAfterIt() throws Exception {
        try (var booted = EmptyMachines.boot()) {
            machines = booted;
            succeed(FIRST, "trireme init" + JOIN_OPTIONS);
            succeed(WORKER, succeed(FIRST, "trireme token create --worker") + JOIN_OPTIONS);
            String uid = succeed(FIRST, "kubectl get node node-3 -o jsonpath={.metadata.uid}");
            succeed(WORKER, STOP_AGENT);
            succeed(FIRST, "cp $KUBECONFIG /tmp/old");
            System.out.println(succeed(FIRST, "trireme certificates rotate-ca --yes"));
            succeed(SECOND, succeed(FIRST, "trireme token create --server") + " --no-agent");
            await().until(() -> readiness().equals("True Unknown"));

            System.out.println(
                    succeed(
                            SECOND,
                            "trireme certificates rotate-ca finish --yes --allow-downtime"));

            assertTrue(
                    machines.type(FIRST, "kubectl --kubeconfig /tmp/old get nodes")
                            .err()
                            .contains("You must be logged in"));
            String digest =
                    "cd /etc/trireme/pki; cat ca.* raft-ca.* etcd-ca.* front-proxy-ca.* sa.* | sha256sum";
            assertEquals(succeed(FIRST, digest), succeed(SECOND, digest));
            succeed(SECOND, "kubectl get nodes");

            // Its agent.env still has the old CA's hash.
            succeed(FIRST, "trireme restart --yes --allow-downtime " + FIRST);
            System.out.println(
                    succeed(
                            WORKER,
                            succeed(FIRST, "trireme token create --worker --node node-3")
                                    + JOIN_OPTIONS));

            await().until(() -> readiness().equals("True True"));
            assertEquals(
                    uid, succeed(FIRST, "kubectl get node node-3 -o jsonpath={.metadata.uid}"));
            for (String node : List.of(FIRST, WORKER)) {
                await().until(() ->
                        machines.type(
                                        FIRST,
                                        "kubectl get --raw /api/v1/nodes/%s/proxy/healthz"
                                                .formatted(node))
                                .success());
            }
        }
    }

    private String readiness() throws Exception {
        return succeed(
                FIRST,
                "kubectl get nodes -o jsonpath='{.items[*].status.conditions[?(@.type==\"Ready\")].status}'");
    }

    private String succeed(String machine, String commandLine) throws Exception {
        return machines.type(machine, commandLine).requireSuccess().out().strip();
    }
}
