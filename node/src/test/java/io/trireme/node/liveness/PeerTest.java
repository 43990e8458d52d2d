package io.trireme.node.liveness;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.node.kubelet.reference.FakeNode;
import io.trireme.node.linux.IpFamily;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PeerTest {
    @ParameterizedTest
    @CsvSource({
        "zone,              192.0.2.1,   True,    true",
        "zone,              192.0.2.1,   False,   true",
        "zone,              192.0.2.1,   Unknown, false",
        "trireme.io/hollow, 192.0.2.1,   True,    false",
        "zone,              127.0.0.1,   True,    false",
        "zone,              2001:db8::1, True,    false",
        "zone,              example.com, True,    false"
    })
    void onlyRealNodesThatReportAreProbed(
            String label, String address, String ready, boolean probed) {
        Node node =
                FakeNode.parse(
                        Node.class,
                        """
                        {`metadata`:{`name`:`a`,`labels`:{`%s`:`true`}},`status`:{
                        `addresses`:[{`type`:`InternalIP`,`address`:`%s`}],
                        `conditions`:[{`type`:`Ready`,`status`:`%s`}]}}\
                        """
                                .formatted(label, address, ready));

        assertEquals(probed, Peer.find(node, IpFamily.IPV4).isPresent());
    }
}
