package io.trireme.chaostests.faults;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.chaostests.cluster.Manifests;
import io.trireme.chaostests.etcd.StoreWatch;
import io.trireme.chaostests.machines.HollowNodes;
import io.trireme.chaostests.machines.Network;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.util.List;

/**
 * The scheduler's leader is killed twenty times during scheduling and preemption, and every
 * revision is checked. {@code -Dfaults.count=N} kills it N times.
 */
@Tag("chaos")
final class SchedulerFaultsIT {
    private static final int KILLS = Integer.getInteger("faults.count", 20);
    private static final String NAMESPACE = "scheduling";

    @RegisterExtension static final FaultCluster servers = FaultCluster.on(Network.LOOPBACK);

    @Test
    void placementsAndVictimsStayExact() throws Exception {
        try (var watch = StoreWatch.start(servers.cluster().access());
                var nodes = HollowNodes.start(servers.cluster(), SchedulingWork.NODES)) {
            var kubectl = new PatientKubectl(nodes.kubectl());
            kubectl.apply(Manifests.namespace(NAMESPACE));
            var work = new SchedulingWork(kubectl.inNamespace(NAMESPACE), NAMESPACE);
            var faults =
                    new LeaderFaults(
                            servers,
                            watch,
                            "kube-system/kube-scheduler",
                            List.of(FaultKind.KILL_ONE));

            faults.during(NAMESPACE, work, KILLS, FaultScenario.seed());

            var rules = work.rules();
            faults.history().changes().stream()
                    .filter(change -> work.concerns(change.id()))
                    .forEach(rules::check);
            System.out.printf("%s: %d victims%n", NAMESPACE, rules.victims());
            assertTrue(rules.victims() > 0, "no round of preemption ran; raise -Dfaults.count");
        }
    }
}
