package io.trireme.node.proxy;

import io.trireme.node.NodeContext;
import io.trireme.node.network.TestHost;

import java.net.InetAddress;
import java.time.Duration;

/** A service proxy in a test's namespace, for the tests of other packages. */
public final class TestProxy {
    private TestProxy() {}

    public static ServiceProxy open(NodeContext context, TestHost node) {
        return ServiceProxy.open(
                context,
                node.namespace().commands(),
                InetAddress.getLoopbackAddress(),
                ProxyPorts.NONE,
                Duration.ofHours(1));
    }
}
