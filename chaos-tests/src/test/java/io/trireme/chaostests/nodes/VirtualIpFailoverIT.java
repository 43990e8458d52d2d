package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Three servers without agents, installed with a virtual IP, lose its holder in three ways. */
@Tag("chaos")
@Tag("root")
final class VirtualIpFailoverIT {
    private static final String ADDRESS = "172.30.0.50";

    @Test
    void addressLeavesAKilledOrSilentServerAndAnUnpluggedMachine() throws Exception {
        try (var machines = EmptyMachines.boot();
                var client =
                        OutsideClient.start(
                                machines.directory(),
                                ADDRESS,
                                6443,
                                OutsideClient.Exchange.CONNECT_ONLY)) {
            String init = "trireme init --no-agent --virtual-ip " + ADDRESS;
            String join =
                    succeed(machines, "node-1", init)
                                    .lines()
                                    .map(String::strip)
                                    .filter(line -> line.startsWith("trireme join "))
                                    .findFirst()
                                    .orElseThrow()
                            + " --no-agent";
            succeed(machines, "node-2", join);
            succeed(machines, "node-3", join);
            for (String kubeconfig : List.of("cat $KUBECONFIG", "trireme kubeconfig")) {
                assertTrue(succeed(machines, "node-3", kubeconfig).contains(ADDRESS + ":6443"));
            }
            double _ = client.awaitServed();

            String first = client.holder();
            succeed(machines, first, "kill -9 $(cut -d' ' -f1 /run/trireme-server.pid)");
            client.awaitMoveFrom(first);
            System.out.printf("server killed: longest gap %.2f s%n", client.awaitServed());
            assertEquals(List.of(client.holder()), holders(machines));
            awaitWrite(machines, first, "after-kill");

            succeed(machines, first, first.equals("node-1") ? init : join);
            double _ = client.awaitServed();
            String silent = client.holder();
            succeed(machines, silent, "kill -STOP $(cut -d' ' -f1 /run/trireme-server.pid)");
            long stopped = System.nanoTime();
            client.awaitMoveFrom(silent);
            // The kernel of a stopped process accepts connections, so the client sees no gap.
            System.out.printf(
                    "server silent: moved after %.2f s%n", (System.nanoTime() - stopped) / 1e9);
            awaitWrite(machines, client.holder(), "after-silence");
            succeed(machines, silent, "kill -CONT $(cut -d' ' -f1 /run/trireme-server.pid)");
            await().untilAsserted(() -> succeed(machines, silent, "trireme status"));
            double _ = client.awaitServed();
            String second = client.holder();
            succeed(machines, second, "ip link set eth0 down");
            client.awaitMoveFrom(second);
            System.out.printf("machine unplugged: longest gap %.2f s%n", client.awaitServed());
            awaitWrite(machines, client.holder(), "after-unplug");

            succeed(machines, second, "ip link set eth0 up");
            awaitWrite(machines, second, "after-return");
            assertEquals(List.of(client.holder()), holders(machines));
        }
    }

    /** kubectl uses the virtual IP, and verifies that the certificate names it. */
    private static void awaitWrite(EmptyMachines machines, String machine, String label) {
        String command =
                "kubectl --request-timeout=5s label --overwrite namespace default step=" + label;
        await().untilAsserted(() -> succeed(machines, machine, command));
    }

    private static List<String> holders(EmptyMachines machines)
            throws IOException, InterruptedException {
        var holders = new ArrayList<String>();
        for (String name : EmptyMachines.NAMES) {
            if (succeed(machines, name, "ip address").contains(ADDRESS + "/")) {
                holders.add(name);
            }
        }
        return holders;
    }

    private static String succeed(EmptyMachines machines, String machine, String commandLine)
            throws IOException, InterruptedException {
        return machines.type(machine, commandLine).requireSuccess().out();
    }
}
