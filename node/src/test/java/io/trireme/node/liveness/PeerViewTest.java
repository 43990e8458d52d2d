package io.trireme.node.liveness;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.api.kinds.core.NodePeerView;
import io.trireme.client.json.ObjectCodec;
import io.trireme.node.kubelet.reference.FakeNode;
import io.trireme.node.linux.IpFamily;
import io.trireme.node.network.NodeNetwork;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PeerViewTest {
    @ParameterizedTest
    @CsvSource({
        "networking.trireme.io/tunnel, True",
        "trireme.io/hollow, True",
        "other, False",
        "other, Unknown"
    })
    void viewGivesTheSameRoutesKeysAndProbesAsTheWholeNode(String label, String ready) {
        Node whole =
                FakeNode.parse(
                        Node.class,
                        """
                        {`metadata`: {`name`: `n2`, `creationTimestamp`: `2026-01-01T00:00:00Z`,
                          `labels`: {`%s`: `always`},
                          `annotations`: {`networking.trireme.io/pod-network`: `wireguard`,
                            `alpha.kubernetes.io/provided-node-ip`: `198.51.100.2`,
                            `networking.trireme.io/cluster-cidr`: `10.244.0.0/16`,
                            `networking.trireme.io/wireguard-key`: `%s=`}},
                         `spec`: {`podCIDR`: `10.244.1.0/24`, `podCIDRs`: [`10.244.1.0/24`, `fd00::/64`]},
                         `status`: {`addresses`: [{`type`: `InternalIP`, `address`: `192.0.2.2`},
                            {`type`: `ExternalIP`, `address`: `198.51.100.2`}],
                          `conditions`: [{`type`: `Ready`, `status`: `%s`}]}}
                        """
                                .formatted(label, "A".repeat(43), ready));

        Node view = ObjectCodec.read(NodePeerView.of(ObjectCodec.write(whole)), Node.class);

        assertEquals(NodeNetwork.of(whole), NodeNetwork.of(view));
        assertEquals(Peer.find(whole, IpFamily.IPV4), Peer.find(view, IpFamily.IPV4));
    }
}
