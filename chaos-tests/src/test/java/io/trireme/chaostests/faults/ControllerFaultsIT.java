package io.trireme.chaostests.faults;

import io.trireme.chaostests.cluster.Manifests;
import io.trireme.chaostests.etcd.StoreWatch;
import io.trireme.chaostests.machines.HollowNodes;
import io.trireme.chaostests.machines.Network;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.io.IOException;
import java.time.Duration;

/**
 * The leader of the controllers is killed, stopped and cut off, twenty times in each kind of work,
 * and the work comes out exact: judged by every revision, not by the end. {@code -Dfaults.count=N}
 * does fewer.
 */
@Tag("chaos")
@Tag("root")
final class ControllerFaultsIT {
    private static final int FAULTS = Integer.getInteger("faults.count", 20);
    private static final int NODES = 3;

    /** One fault takes about so long, until all servers are back. */
    private static final Duration FAULT_LENGTH = Duration.ofSeconds(15);

    @RegisterExtension static final FaultCluster servers = FaultCluster.on(Network.NAMESPACES);

    private static StoreWatch watch;
    private static HollowNodes nodes;
    private static LeaderFaults faults;
    private static PatientKubectl kubectl;

    @BeforeAll
    static void startNodes() throws IOException, InterruptedException {
        watch = StoreWatch.start(servers.cluster().access());
        faults = new LeaderFaults(servers, watch);
        nodes = HollowNodes.start(servers.cluster(), NODES);
        kubectl = new PatientKubectl(nodes.kubectl());
    }

    @AfterAll
    static void stopNodes() throws IOException {
        if (nodes != null) {
            nodes.close();
        }
        if (watch != null) {
            watch.close();
        }
    }

    @Test
    void rollout() throws Exception {
        during("rollout", new RolloutWork(in("rollout"), "rollout"));
    }

    @Test
    void scaleUp() throws Exception {
        during("scale-up", new ScaleUpWork(in("scale-up"), "scale-up"));
    }

    @Test
    void job() throws Exception {
        during("job", new JobWork(in("job"), "job", FAULT_LENGTH.multipliedBy(FAULTS)));
    }

    @Test
    void namespaceDeletion() throws Exception {
        during("namespace", new NamespaceWork(kubectl, "going"));
    }

    private static PatientKubectl in(String namespace) {
        kubectl.apply(Manifests.namespace(namespace));
        return kubectl.inNamespace(namespace);
    }

    private static void during(String name, ControllerWork work) throws Exception {
        faults.during(name, work, FAULTS, FaultScenario.seed());
    }
}
