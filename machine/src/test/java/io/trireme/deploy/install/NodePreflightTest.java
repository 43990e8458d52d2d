package io.trireme.deploy.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.api.names.PodNetworkMode;
import io.trireme.deploy.admin.RejectedException;
import io.trireme.node.agent.AgentConfig;
import io.trireme.node.cri.ContainerdConfig;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

final class NodePreflightTest {
    private final Preflight checks = new Preflight(_ -> {});
    private final NodePreflight node = new NodePreflight(checks);

    private void assertFailsWith(String text) {
        String message = assertThrows(RejectedException.class, checks::requirePassed).getMessage();
        assertTrue(message.contains(text), message);
    }

    @Test
    void pluginsMustBeWhereContainerdLooks(@TempDir Path packaged, @TempDir Path empty)
            throws IOException {
        for (String name : List.of("bridge", "host-local", "portmap", "loopback")) {
            assertTrue(Files.createFile(packaged.resolve(name)).toFile().setExecutable(true));
        }
        String config = "{\"cni\": {\"binDir\": \"%s\", \"confDir\": \"/net.d/\"}}";
        node.checkCni(
                ContainerdConfig.parse(config.formatted(packaged)), Path.of("/net.d"), List.of());
        checks.requirePassed();

        node.checkCni(
                ContainerdConfig.parse(config.formatted(empty)),
                Path.of("/other"),
                List.of(empty, packaged));

        assertFailsWith("cp -n " + packaged + "/* " + empty + "/");
        assertFailsWith("reads CNI configuration from /net.d, and the agent writes to /other");
    }

    @Test
    void takenDnsPortStopsTheInstallation() throws IOException {
        try (var other = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            node.checkDnsPort((InetSocketAddress) other.getLocalSocketAddress());
            assertFailsWith("the cluster DNS cannot use port " + other.getLocalPort());
        }
    }

    @Test
    void ufwNeedsRulesForInputAndForwarding() {
        String status =
                "Status: active\nDefault: deny (incoming), allow (outgoing), deny (routed)\n";
        String input = "Anywhere on trireme0       ALLOW IN    Anywhere\n";
        String forward = "Anywhere                   ALLOW FWD   Anywhere on trireme0\n";

        String toPods = "10.244.0.0/16              ALLOW FWD   Anywhere\n";
        String byAddress = "Anywhere ALLOW IN 10.244.0.0/16\nAnywhere ALLOW FWD 10.244.0.0/16\n";

        for (String two : List.of(input + forward, input + toPods, forward + toPods)) {
            assertTrue(HostFirewall.findUfwProblem(status + two).isPresent(), two);
        }
        assertTrue(HostFirewall.findUfwProblem(status + input + forward + toPods).isEmpty());
        assertTrue(HostFirewall.findUfwProblem(status + byAddress + toPods).isEmpty());
    }

    @Test
    void tableThatDropsAndDoesNotNameTheBridgeIsSuspect() {
        String table =
                "table ip %s {\n chain c {\n  type filter hook forward priority filter; policy %s;\n  %s\n }\n}\n";

        var warnings =
                HostFirewall.suspects(
                        table.formatted("open", "accept", "")
                                + table.formatted("filter", "drop", "")
                                + table.formatted("fixed", "drop", "iifname \"trireme0\" accept"));

        assertEquals(1, warnings.size());
        assertTrue(warnings.getFirst().contains("(table ip filter)"), warnings::toString);
    }

    @Test
    void wireGuardNeedsTheAgentsOwnNetwork() {
        node.checkWireGuard(PodNetworkMode.WIREGUARD, Set.of(AgentConfig.Part.NETWORK));

        assertFailsWith("--disable=network encrypts nothing");
    }
}
