package io.trireme.machine.install;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.api.names.PodNetworkMode;
import io.trireme.config.admin.RejectedException;
import io.trireme.node.agent.AgentConfig;
import io.trireme.node.cri.ContainerdConfig;
import io.trireme.node.linux.Commands;
import io.trireme.node.network.CniDirectory;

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
    void anotherPluginsDirectoryMustBeLinkable(@TempDir Path stock) throws IOException {
        var runtime = ContainerdConfig.parse("{\"cni\": {\"binDir\": \"/usr/lib/cni\"}}");
        node.checkOtherCni(runtime, new CniDirectory(stock));
        checks.requirePassed();

        Files.createFile(stock.resolve("bridge"));
        node.checkOtherCni(runtime, new CniDirectory(stock));

        assertFailsWith("mv " + stock + " " + stock + ".old");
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
    void missingBridgeFilterStopsTheInstallationAndNamesItsPackage(@TempDir Path loaded)
            throws InterruptedException {
        Path absent = loaded.resolve("absent");
        var lacksModule = new NodePreflight(checks, new Commands(List.of("false")));
        lacksModule.checkBridgeFilter(loaded);
        new NodePreflight(checks, new Commands(List.of("true"))).checkBridgeFilter(absent);
        checks.requirePassed();

        lacksModule.checkBridgeFilter(absent);

        assertFailsWith("dnf install kernel-modules-extra-$(uname -r)");
    }

    @Test
    void kernelWithoutTheBridgeFamilyFails() throws InterruptedException {
        new NodePreflight(checks, new Commands(List.of("true"))).checkBridgeFamily();
        checks.requirePassed();

        new NodePreflight(checks, new Commands(List.of("false"))).checkBridgeFamily();

        assertFailsWith("CONFIG_NF_TABLES_BRIDGE");
    }

    @Test
    void wireGuardNeedsTheAgentsOwnNetwork() {
        node.checkWireGuard(PodNetworkMode.WIREGUARD, Set.of(AgentConfig.Part.NETWORK));

        assertFailsWith("--disable=network encrypts nothing");
    }
}
