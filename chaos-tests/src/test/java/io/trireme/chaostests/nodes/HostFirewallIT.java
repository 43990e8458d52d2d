package io.trireme.chaostests.nodes;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.chaostests.cluster.Result;
import io.trireme.chaostests.cluster.TriremeScript;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The manual's commands for Debian's firewalld and ufw, which each run on one node. */
@Tag("chaos")
@Tag("root")
final class HostFirewallIT {
    private final Path checkout = TriremeScript.require().script().getParent();

    @Test
    void checkFindsAMissingPolicyAndPassesWithTheManualsCommands() throws Exception {
        try (var nodes = RealNodes.up(1, 2)) {
            Programs ufw = withFirewalls(nodes, "node-1");
            Programs firewalld = withFirewalls(nodes, "node-2");
            try (var _ = firewalld.start("firewalld")) {
                await().atMost(Duration.ofMinutes(1))
                        .until(() -> firewalld.run("firewall-cmd", "--state").success());
                run(
                        firewalld,
                        List.of(
                                "firewall-cmd --permanent --add-port={10250,10053,30000-32767}/tcp --add-port={10053,8472}/udp"));
                List<String> commands = manual("firewalld");
                run(firewalld, commands.stream().filter(line -> !line.contains("policy")).toList());

                Result blocked = nodes.cluster().trireme("check");
                assertEquals(1, blocked.exit(), blocked::describe);
                assertTrue(
                        blocked.out().contains("node-2: server-to-pod failed"), blocked::describe);

                run(firewalld, commands);
                run(ufw, manual("ufw"));
                run(
                        ufw,
                        List.of(
                                "ufw allow from 172.30.0.0/24 to any port 10053,10250 proto tcp",
                                "ufw allow from 172.30.0.0/24 to any port 8472,10053 proto udp",
                                "ufw --force enable"));

                Result open = nodes.cluster().trireme("check", "-o", "json").requireSuccess();
                assertEquals(-1, open.out().indexOf("skipped"), open::describe);
            }
        }
    }

    private Programs withFirewalls(RealNodes nodes, String node) throws IOException {
        String script =
                Files.readString(
                        checkout.resolve(
                                "chaos-tests/src/test/resources/io/trireme/chaostests/nodes/host-firewall.sh"));
        Files.writeString(nodes.file(node, "/run/host-firewall.sh"), script);
        String packages = checkout.resolve("target/tools/host-packages").toString();
        return new Programs(
                Stream.concat(
                                nodes.on(node).prefix().stream(),
                                Stream.of("bash", "/run/host-firewall.sh", packages))
                        .toList());
    }

    /** The page's last block of commands for this firewall. */
    private List<String> manual(String firewall) throws IOException {
        List<String> page = Files.readAllLines(checkout.resolve("docs/getting-started/install.md"));
        return page.stream()
                .skip(page.lastIndexOf("    # " + firewall) + 1L)
                .takeWhile(line -> !line.isBlank())
                .toList();
    }

    private static void run(Programs machine, List<String> commands) throws Exception {
        machine.output("bash", "-ec", String.join("\n", commands));
    }
}
