package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.chaostests.cluster.RunningCluster;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A client outside the cluster keeps reaching a Deployment at its LoadBalancer address. */
@Tag("chaos")
@ExtendWith(SharedNodes.class)
@Tag("root")
final class LoadBalancerFailoverIT {
    @Test
    void addressStaysAtARestartedAgentAndLeavesAKilledAgentOrNode(
            RealNodes nodes, TestNamespace namespace) throws Exception {
        RunningCluster cluster = nodes.cluster();
        namespace.createExample();
        // With the policy Cluster, a dead node's pod gets connections until the node is suspected.
        namespace.kubectl(
                "patch",
                "service/web",
                "--patch={\"spec\":{\"type\":\"LoadBalancer\",\"externalTrafficPolicy\":\"Local\"}}");
        String address =
                await().until(
                                () ->
                                        namespace.kubectl(
                                                "get",
                                                "service/web",
                                                "--output=jsonpath={.status.loadBalancer.ingress[0].ip}"),
                                text -> !text.isEmpty());

        try (var client =
                OutsideClient.start(
                        cluster.folder(), address, 80, OutsideClient.Exchange.GET_HELLO)) {
            double _ = client.awaitServed();
            String first = client.holder();
            String announcement = "Announcing: Node " + first + " announces " + address;
            await().until(() -> namespace.events("web").contains(announcement));

            cluster.stop(first + "-agent");
            client.forgetHolder();
            cluster.restart();
            await().until(() -> !nodes.on(first).output("ip", "address").contains(address + "/"));
            System.out.printf("agent restarted: longest gap %.2f s%n", client.awaitServed());
            assertEquals(first, client.holder());

            long killed = System.nanoTime();
            cluster.kill(first + "-agent");
            client.awaitMoveFrom(first);
            System.out.printf(
                    "agent killed: moved after %.2f s, longest gap %.2f s%n",
                    (System.nanoTime() - killed) / 1e9, client.awaitServed());

            String second = client.holder();
            cluster.kill(second);
            client.awaitMoveFrom(second);
            System.out.printf("node killed: longest gap %.2f s%n", client.awaitServed());
        }
        cluster.restart();
    }
}
