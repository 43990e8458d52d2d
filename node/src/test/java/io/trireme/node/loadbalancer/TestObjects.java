package io.trireme.node.loadbalancer;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import io.trireme.node.announce.ElectionKey;
import io.trireme.node.network.TestHost;

import java.net.InetAddress;
import java.util.List;

final class TestObjects {
    static final String IPV4 = "192.168.7.100";
    static final String IPV6 = "fd00:7::100";
    static final int NODE_PORT = 30_080;
    static final AnnouncedPool POOL =
            new AnnouncedPool(
                    List.of(span(IPV4, "192.168.7.109"), span(IPV6, "fd00:7::109")),
                    ElectionKey.derive(new byte[] {1}, "test"));

    private TestObjects() {}

    private static AnnouncedPool.Span span(String first, String last) {
        return new AnnouncedPool.Span(InetAddress.ofLiteral(first), InetAddress.ofLiteral(last));
    }

    /** The dual-stack Service {@code web}, at port 80. */
    static Service service(String policy, String... ingress) {
        var status =
                new ServiceBuilder()
                        .withNewMetadata()
                        .withNamespace("default")
                        .withName("web")
                        .endMetadata()
                        .withNewSpec()
                        .withType("LoadBalancer")
                        .withExternalTrafficPolicy(policy)
                        .withClusterIP("10.96.0.7")
                        .withClusterIPs("10.96.0.7", "fd96::7")
                        .addNewPort()
                        .withPort(80)
                        .withNodePort(NODE_PORT)
                        .endPort()
                        .endSpec()
                        .withNewStatus()
                        .withNewLoadBalancer();
        for (String address : ingress) {
            status.addNewIngress().withIp(address).endIngress();
        }
        return status.endLoadBalancer().endStatus().build();
    }

    static EndpointSlice slice(String address, String node, boolean ready) {
        String type = address.contains(":") ? "IPv6" : "IPv4";
        return new EndpointSliceBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName(node + "-" + type.charAt(3))
                .addToLabels("kubernetes.io/service-name", "web")
                .endMetadata()
                .withAddressType(type)
                .addNewPort()
                .withPort(TestHost.PORT)
                .endPort()
                .addNewEndpoint()
                .withAddresses(address)
                .withNodeName(node)
                .withNewConditions(ready, ready, false)
                .endEndpoint()
                .build();
    }
}
