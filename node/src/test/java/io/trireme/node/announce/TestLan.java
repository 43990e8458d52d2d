package io.trireme.node.announce;

import io.trireme.node.linux.NetworkNamespace;
import io.trireme.node.linux.SocketNamespace;
import io.trireme.node.network.TestHost;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Dual-stack machines on one switch, each in a network namespace. Machine N is 192.168.7.N. */
public final class TestLan implements AutoCloseable {
    private final NetworkNamespace lan = NetworkNamespace.open();
    private final List<TestHost> hosts = new ArrayList<>();

    public TestLan() throws Exception {
        lan.ip("link add lan up type bridge\nlink add island up type bridge");
    }

    public TestHost add(String name) throws Exception {
        var host = new TestHost(name);
        hosts.add(host);
        host.setAddresses(List.of("192.168.7." + hosts.size(), "fd00:7::" + hosts.size()));
        host.namespace().connect("eth0", lan, name);
        reconnect(host);
        host.namespace()
                .ip(
                        "address add %s/24 dev eth0\naddress add %s/64 dev eth0"
                                .formatted(host.ipv4(), host.ipv6()));
        return host;
    }

    /** Cuts a machine off from the others, while it keeps its carrier. */
    public void isolate(TestHost host) throws InterruptedException {
        lan.ip("link set " + host.name() + " master island");
    }

    public void unplug(TestHost host) throws InterruptedException {
        lan.ip("link set " + host.name() + " down");
    }

    public void reconnect(TestHost host) throws InterruptedException {
        lan.ip("link set " + host.name() + " up master lan");
    }

    public static SocketNamespace sockets(TestHost host) {
        return creation -> {
            try {
                return host.namespace().call(creation::run);
            } catch (Exception e) {
                throw new IOException(e.getMessage(), e);
            }
        };
    }

    @Override
    public void close() throws IOException {
        for (TestHost host : hosts) {
            host.close();
        }
        lan.close();
    }
}
