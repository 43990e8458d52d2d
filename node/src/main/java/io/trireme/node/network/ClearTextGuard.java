package io.trireme.node.network;

import static io.trireme.node.network.NetworkPlan.WIREGUARD;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;

import io.netty.util.NetUtil;
import io.trireme.common.io.Durable;
import io.trireme.node.linux.CommandException;
import io.trireme.node.linux.IpFamily;
import io.trireme.node.linux.IpPrefix;
import io.trireme.node.linux.KernelMonitor;
import io.trireme.node.linux.Nftables;
import io.trireme.node.linux.OwnedTable;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The nftables table that keeps pods' and Services' packets inside WireGuard. The kernel removes a
 * device's routes with the device, and the default route would then take them.
 *
 * <p>A Service connection can have nodes' addresses at both ends, and routes cannot tell it from
 * the control plane's. Conntrack marks therefore record which directions of a connection belong in
 * the tunnel.
 *
 * <p>The table is also saved in a file, because after a reboot pods and the service proxy can start
 * before the Nodes are known. While the agent runs, an {@link OwnedTable} with the same rules
 * covers the time from a flush to its repair, so a packet must be able to pass the rules twice.
 */
final class ClearTextGuard {
    /** The bit of a packet's mark that selects {@link Route#POD_TABLE}. */
    static final String MARK = "0x1000";

    private static final String TABLE = "inet trireme-wireguard";

    /**
     * A line with {@code $ip} is repeated for each family. Machines that are no nodes may connect
     * to pods through the devices of group 116. Every packet passes these chains, so the common
     * ones leave early, without a set lookup.
     */
    private static final String TEMPLATE =
            """
            define requests = 0x1000
            define replies = 0x2000
            set pods-$ip { type $type; flags interval; $pods }
            set peers-$ip { type $type; $peers }
            set own-$ip { type $type; $own }
            chain arriving {
              type filter hook prerouting priority -310;
              iifname "$wg" accept
              iifname "$bridge" accept
              iifname "lo" accept
              $ip saddr @pods-$ip counter drop
              $ip daddr @pods-$ip iifgroup != 116 counter drop
            }
            chain steer {
              ct mark 0 ct status & dnat == 0 accept
              ct direction original ct status dnat $ip daddr @peers-$ip ct mark set ct mark | $requests
              ct direction original ct mark & $requests != 0 meta mark set meta mark | $mark
              ct direction reply ct mark & $replies != 0 meta mark set meta mark | $mark
            }
            chain prerouting {
              type filter hook prerouting priority -50;
              iifname "$wg" ct direction original $ip saddr @peers-$ip ct mark set ct mark | $replies
              goto steer
            }
            chain node-ports {
              tcp dport 30000-32767 tcp flags & (syn | ack) == syn ct mark set ct mark | $requests
              meta l4proto { udp, sctp } th dport 30000-32767 ct mark set ct mark | $requests
            }
            chain output {
              type route hook output priority -50;
              ct state new $ip daddr @peers-$ip jump node-ports
              goto steer
            }
            chain foreign-sources {
              type nat hook postrouting priority 120;
              oifname "$wg" $ip saddr != @pods-$ip $ip saddr != @own-$ip masquerade fully-random
            }
            chain leaving {
              type filter hook postrouting priority 200;
              oifname "$wg" tcp flags & syn == syn tcp option maxseg size set rt mtu
              oifname "$wg" accept
              oifname "$bridge" accept
              oifname "lo" accept
              meta mark & $mark != 0 counter drop
              $ip daddr @pods-$ip counter drop
              oifgroup 116 ct direction reply $ip daddr != @peers-$ip accept
              $ip saddr @pods-$ip counter drop
            }
            """
                    .replace("$wg", WIREGUARD)
                    .replace("$bridge", NetworkPlan.BRIDGE)
                    .replace("$mark", MARK);

    private final Nftables nftables;
    private final Path file;
    private final OwnedTable copy;
    private String applied = "";
    private String saved = "";

    ClearTextGuard(Nftables nftables, Path directory) {
        this.nftables = nftables;
        this.file = directory.resolve("guard.nft");
        this.copy = new OwnedTable(nftables, TABLE + "-copy");
    }

    void watch(KernelMonitor kernel, Runnable listener) {
        kernel.onChainEmpty(
                TABLE,
                "leaving",
                () -> {
                    if (isSaved()) {
                        listener.run();
                    }
                });
    }

    /** Whether this node has used WireGuard. Any thread may ask. */
    boolean isSaved() {
        return Files.exists(file);
    }

    /** Loads the saved table, unless the kernel has one. A failure must keep pods from starting. */
    void restore() throws InterruptedException {
        try {
            if (isSaved() && !isLoaded()) {
                nftables.apply(Files.readString(file));
            }
        } catch (IOException | CommandException e) {
            throw new IllegalStateException(
                    "cannot load %s, which keeps pods' traffic inside WireGuard; if it is damaged, drain the node, and delete the file while a server is reachable: %s"
                            .formatted(file, e.getMessage()),
                    e);
        }
    }

    void sync(NodeNetwork self, WireGuardPlan plan, Consumer<String> changes)
            throws InterruptedException {
        String body =
                TEMPLATE.lines()
                        .flatMap(line -> expand(line, self, plan))
                        .collect(joining("\n", "", "\n"));
        String script =
                "add table %1$s\ndelete table %1$s\ntable %1$s {\n%2$s}\n".formatted(TABLE, body);
        if (!script.equals(applied) || !isLoaded()) {
            applied = "";
            nftables.apply(script);
            applied = script;
            changes.accept("table " + TABLE);
        }
        copy.sync(body);
    }

    void removeCopy() throws InterruptedException {
        copy.remove();
    }

    void save() throws IOException {
        if (!applied.isEmpty() && !(applied.equals(saved) && isSaved())) {
            Durable.createDirectories(file.getParent());
            Durable.write(file, applied);
            saved = applied;
        }
    }

    private boolean isLoaded() throws InterruptedException {
        return nftables.isSetInUse(TABLE, "pods-ip");
    }

    private static Stream<String> expand(String line, NodeNetwork self, WireGuardPlan plan) {
        if (!line.contains("$ip")) {
            return Stream.of(line);
        }
        // A family without pods has no routes into the tunnel, so nothing is steered there.
        Set<IpFamily> used = plan.podRanges().stream().map(IpPrefix::family).collect(toSet());
        // Its sets are empty, so a rule that needs a member would only cost each packet time.
        boolean needsMember = line.contains("addr @");
        return Stream.of(IpFamily.values())
                .filter(family -> !needsMember || used.contains(family))
                .map(family ->
                        line.replace("$ip", family.nftHeader())
                                .replace("$type", family.nftAddressType())
                                .replace(
                                        "$pods",
                                        elements(
                                                plan.podRanges().stream()
                                                        .filter(range -> range.family() == family)
                                                        .map(IpPrefix::toString)))
                                .replace(
                                        "$peers",
                                        used.contains(family)
                                                ? elements(plan.peerAddresses(), family)
                                                : "")
                                .replace("$own", elements(self.addresses(), family)));
    }

    private static String elements(List<InetAddress> addresses, IpFamily family) {
        return elements(
                addresses.stream()
                        .filter(address -> IpFamily.of(address) == family)
                        .map(NetUtil::toAddressString));
    }

    private static String elements(Stream<String> texts) {
        String list = texts.collect(joining(", "));
        return list.isEmpty() ? "" : "elements = { " + list + " };";
    }
}
