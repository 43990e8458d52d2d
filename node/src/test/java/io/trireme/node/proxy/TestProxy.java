package io.trireme.node.proxy;

import io.trireme.node.NodeContext;
import io.trireme.node.network.TestHost;

import java.net.InetAddress;
import java.time.Duration;
import java.util.Set;

/** A service proxy in a test's namespace, for the tests of other packages. */
public final class TestProxy {
    private TestProxy() {}

    static ProxyConfig config(ProxyPorts ports) {
        return new ProxyConfig(
                ports, Set.of(10250), InetAddress.ofLiteral("10.96.0.10"), true, true);
    }

    public static ServiceProxy open(NodeContext context, TestHost node) {
        return ServiceProxy.open(
                context,
                node.namespace().commands(),
                InetAddress.getLoopbackAddress(),
                config(ProxyPorts.NONE),
                Duration.ofHours(1));
    }
}
