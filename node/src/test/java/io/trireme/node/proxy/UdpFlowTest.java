package io.trireme.node.proxy;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.node.linux.IpFamily;
import io.trireme.node.proxy.Frontend.Protocol;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;

final class UdpFlowTest {
    private static final List<Backend> BACKENDS =
            List.of(new Backend(InetAddress.ofLiteral("10.0.0.1"), 8080));

    @Test
    void flowToAnotherBackendIsStale() {
        assertFalse(isStale("10.96.0.5", 53, "10.0.0.1", 8080));
        assertTrue(isStale("10.96.0.5", 53, "10.0.0.2", 8080));
        assertTrue(isStale("10.96.0.5", 53, "10.0.0.1", 9090));
        assertTrue(isStale("10.96.0.5", 53, "10.96.0.5", 53));
        assertTrue(isStale("192.168.1.1", 30053, "10.0.0.2", 8080));
    }

    @Test
    void unrelatedFlowsAreKept() {
        assertFalse(isStale("10.96.0.6", 53, "10.0.0.2", 8080));
        assertFalse(isStale("192.168.1.2", 30053, "192.168.1.2", 30053));
    }

    private static boolean isStale(String destination, int port, String backend, int backendPort) {
        String line =
                "udp      17 29 src=10.0.0.9 dst=%s sport=4000 dport=%d [UNREPLIED] src=%s dst=10.0.0.9 sport=%d dport=4000 mark=0 use=1"
                        .formatted(destination, port, backend, backendPort);
        var frontends =
                Map.of(
                        Frontend.of(InetAddress.ofLiteral("10.96.0.5"), Protocol.UDP, 53), BACKENDS,
                        Frontend.nodePort(IpFamily.IPV4, Protocol.UDP, 30053), BACKENDS);
        return UdpFlow.parse(line)
                .orElseThrow()
                .isStale(frontends, InetAddress.ofLiteral("192.168.1.1")::equals);
    }
}
