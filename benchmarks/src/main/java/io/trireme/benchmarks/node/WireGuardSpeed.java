package io.trireme.benchmarks.node;

import io.trireme.benchmarks.Machine;
import io.trireme.benchmarks.load.Arguments;
import io.trireme.benchmarks.load.Medians;
import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.chaostests.cluster.TriremeScript;
import io.trireme.node.linux.Commands;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * One TCP stream between pods on two nodes, beside one through a bare WireGuard tunnel. The exit
 * code is 1 if the goal is missed.
 */
public final class WireGuardSpeed {
    private static final int GOAL_PERCENT = 90;
    private static final String IN_POD = "nsenter --net --target=$(pgrep -xf 'sleep 86400') ";

    /** Two namespaces on a bridge, as the nodes are. They are inside a node, and end with it. */
    private static final String BARE_TUNNEL =
            """
            umask 077
            ip netns add lan
            ip -n lan link add lan up type bridge
            for n in 1 2; do wg genkey >/run/key$n; done
            for n in 1 2; do
              ip netns add bare$n
              ip -n lan link add port$n up master lan type veth peer name eth0 netns bare$n
              ip netns exec bare$n sh -ec "
                ip address add 192.0.2.$n/24 dev eth0
                ip link set eth0 up
                ip link add bare$n type wireguard || setsid --wait wireguard-go bare$n
                ip address add 198.51.100.$n/24 dev bare$n
                ip link set bare$n mtu $(cat /sys/class/net/trireme-wg/mtu) up
                wg set bare$n listen-port 51820 private-key /run/key$n peer $(wg pubkey </run/key$((3 - n))) \
                  endpoint 192.0.2.$((3 - n)):51820 allowed-ips 198.51.100.0/24"
            done
            ip netns exec bare2 iperf3 --server --daemon
            """;

    private record Round(double pods, double bare) {}

    private WireGuardSpeed() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        var given = Arguments.parse(arguments, Map.of("rounds", "9", "seconds", "3"));
        int count = given.count("rounds");
        int seconds = given.count("seconds");
        System.out.println("Machine: " + Machine.describe());
        var rounds = new ArrayList<Round>();
        Path root = Files.createTempDirectory(given.folder(), "wireguard-");
        try (var cluster =
                RunningCluster.up(
                        TriremeScript.require(),
                        root,
                        1,
                        2,
                        "containerd",
                        "--set=pod-network=wireguard")) {
            var _ = startPod(cluster, "node-1");
            String server = startPod(cluster, "node-2");
            shell(cluster, "node-2", IN_POD + "iperf3 --server --daemon");
            shell(cluster, "node-1", BARE_TUNNEL);
            System.out.print(
                    shell(
                            cluster,
                            "node-1",
                            "if pgrep -x wireguard-go >&2; then wireguard-go --version | sed -n 1p; else echo kernel; fi"));
            String client = "iperf3 --json --omit 1 --time " + seconds + " --client ";
            while (rounds.size() < count) {
                var round =
                        new Round(
                                megabits(cluster, IN_POD + client + server),
                                megabits(
                                        cluster, "ip netns exec bare1 " + client + "198.51.100.2"));
                System.out.printf(
                        "pods %.0f Mbit/s, bare %.0f Mbit/s%n", round.pods(), round.bare());
                rounds.add(round);
            }
        }
        double percent = Medians.of(rounds, round -> 100 * round.pods() / round.bare());
        System.out.printf(
                "medians: pods %.0f Mbit/s, bare %.0f Mbit/s, ratio %.0f %% (goal %d %%)%n",
                Medians.of(rounds, Round::pods),
                Medians.of(rounds, Round::bare),
                percent,
                GOAL_PERCENT);
        System.exit(percent >= GOAL_PERCENT ? 0 : 1);
    }

    /** Returns the address of a new pod, which has its node's name. */
    private static String startPod(RunningCluster cluster, String node)
            throws IOException, InterruptedException {
        var kubectl = cluster.kubectl().withLimit(Duration.ofMinutes(3));
        kubectl.run(
                        "run",
                        node,
                        "--image=localhost/trireme/busybox:1",
                        "--overrides={\"apiVersion\":\"v1\",\"spec\":{\"nodeName\":\""
                                + node
                                + "\"}}",
                        "--command",
                        "--",
                        "sleep",
                        "86400")
                .requireSuccess();
        kubectl.run("wait", "--for=condition=Ready", "--timeout=2m", "pod/" + node)
                .requireSuccess();
        return kubectl.run("get", "pod", node, "-o=jsonpath={.status.podIP}")
                .requireSuccess()
                .out()
                .strip();
    }

    private static double megabits(RunningCluster cluster, String iperf)
            throws IOException, InterruptedException {
        return JsonMapper.shared()
                        .readTree(shell(cluster, "node-1", iperf))
                        .requiredAt("/end/sum_received/bits_per_second")
                        .asDouble()
                / 1e6;
    }

    private static String shell(RunningCluster cluster, String node, String script)
            throws IOException, InterruptedException {
        return new Commands(List.of("nsenter", "--all", "--target=" + cluster.process(node).pid()))
                .run(List.of("sh", "-ec", script), "", Duration.ofHours(1));
    }
}
