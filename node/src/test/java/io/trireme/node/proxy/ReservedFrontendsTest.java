package io.trireme.node.proxy;

import static io.trireme.node.kubelet.reference.FakeNode.parse;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.net.InetAddress;
import java.util.Set;

final class ReservedFrontendsTest {
    private static final EndpointSlice SERVERS =
            parse(
                    EndpointSlice.class,
                    """
                    {`metadata`:{`annotations`:{`trireme.io/server-ports`:`192.0.2.1/2380,bad,x/1,192.0.2.1/x,2001:db8::10/6443`}},
                     `ports`:[{`port`:6443}],`endpoints`:[{`addresses`:[`192.0.2.1`]}]}\
                    """);

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            textBlock =
                    """
                    namespace,   address,      port,  cluster IP, built-in DNS, reserved
                    team,        10.96.0.10,   53,    true,       true,         true
                    team,        10.96.0.10,   53,    false,      true,         true
                    team,        10.96.0.10,   53,    true,       false,        false
                    team,        10.96.0.10,   53,    false,      false,        true
                    kube-system, 10.96.0.10,   53,    true,       true,         false
                    kube-system, 192.0.2.1,    6443,  false,      true,         true
                    team,        192.0.2.1,    2380,  false,      true,         true
                    team,        2001:db8::10, 6443,  false,      true,         true
                    team,        192.0.2.2,    10250, false,      true,         true
                    team,        192.0.2.1,    443,   false,      true,         false
                    team,        192.0.2.200,  6443,  false,      true,         false
                    team,        192.0.2.200,  10250, false,      true,         false
                    """)
    void onlyTheClustersOwnDestinationsAreReserved(
            String namespace,
            String address,
            int port,
            boolean clusterIp,
            boolean servesDns,
            boolean reserved) {
        var dns = InetAddress.ofLiteral("10.96.0.10");
        var frontends =
                new ReservedFrontends(
                        new ProxyConfig(ProxyPorts.NONE, Set.of(10250), dns, servesDns, true),
                        ReservedFrontends.serversIn(SERVERS),
                        InetAddress.ofLiteral("192.0.2.2")::equals);
        var frontend = Frontend.of(InetAddress.ofLiteral(address), Frontend.Protocol.TCP, port);

        assertEquals(reserved, frontends.contains(namespace, frontend, clusterIp));
    }
}
