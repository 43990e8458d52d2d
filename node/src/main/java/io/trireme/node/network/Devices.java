package io.trireme.node.network;

import static io.trireme.node.network.NetworkPlan.BRIDGE;
import static io.trireme.node.network.NetworkPlan.VXLAN;

import io.trireme.node.linux.Commands;
import io.trireme.node.linux.IpFamily;
import io.trireme.node.linux.IpPrefix;
import io.trireme.node.linux.Links;
import io.trireme.node.linux.Links.Link;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The pods' bridge, and the VXLAN device with its next hops. */
final class Devices {
    static final int VXLAN_ID = 116;
    static final int VXLAN_PORT = 8472;

    /** An entry of the neighbor table or of the forwarding database. */
    private record Entry(InetAddress address, String mac) {}

    private final Commands commands;
    private final Consumer<String> changes;

    Devices(Commands commands, Consumer<String> changes) {
        this.commands = commands;
        this.changes = changes;
    }

    /** The CNI plugin would create the bridge, but the Service routes need it before any pod. */
    void syncBridge(NetworkPlan plan, Links links, CniCache pods)
            throws IOException, InterruptedException {
        var batch = new Batch("ip");
        Optional<Link> bridge = links.find(BRIDGE);
        if (bridge.isEmpty()) {
            // Without an address of its own, a bridge changes its MAC address as pods come and go.
            batch.add(
                    "link add %s address %s type bridge"
                            .formatted(BRIDGE, TunnelPeer.mac(BRIDGE + "/" + plan.self().name())));
        }
        List<String> detached =
                links.all().stream()
                        .filter(link -> link.name().startsWith("veth") && link.master().isEmpty())
                        .map(Link::name)
                        .toList();
        if (!detached.isEmpty()) {
            for (CniCache.Attachment pod : pods.list()) {
                if (detached.contains(pod.device())) {
                    batch.add("link set %s master %s".formatted(pod.device(), BRIDGE));
                    batch.add("link set %s type bridge_slave hairpin on".formatted(pod.device()));
                }
            }
        }
        bringUp(batch, BRIDGE, bridge, plan.mtu());
        batch.addEach(
                plan.self().podRanges().stream()
                        .map(range -> new Links.Address(range.firstHost(), range))
                        .toList(),
                bridge.map(Link::addresses).orElse(List.of()),
                Devices::gatewayCommand);
        batch.run(commands, changes);
    }

    private static String gatewayCommand(Links.Address gateway) {
        return "address replace %s/%d dev %s %s"
                .formatted(
                        gateway.address().getHostAddress(),
                        gateway.subnet().length(),
                        BRIDGE,
                        gateway.subnet().family() == IpFamily.IPV4 ? "broadcast +" : "nodad");
    }

    /** The device exists only while a peer needs it, because its UDP port accepts any sender. */
    void syncTunnel(NetworkPlan plan, Links links) throws InterruptedException {
        boolean needed = !plan.tunnelPeers().isEmpty();
        String mac = TunnelPeer.mac(plan.self().name());
        InetAddress local = plan.self().addresses().getFirst();
        Optional<Link> usable =
                links.find(VXLAN)
                        .filter(link ->
                                needed
                                        && link.mac().equals(mac)
                                        && link.vxlanLocal().equals(Optional.of(local)));
        var batch = new Batch("ip");
        if (usable.isEmpty() && links.find(VXLAN).isPresent()) {
            batch.add("link delete " + VXLAN);
        }
        if (!needed) {
            batch.run(commands, changes);
            return;
        }
        if (usable.isEmpty()) {
            batch.add(
                    "link add %s address %s type vxlan id %d dstport %d local %s nolearning"
                            .formatted(VXLAN, mac, VXLAN_ID, VXLAN_PORT, local.getHostAddress()));
        }
        bringUp(batch, VXLAN, usable, plan.mtu());
        syncTunnelAddresses(batch, VXLAN, plan, usable);
        batch.run(commands, changes);
        syncForwardingDatabase(plan);
        syncNeighbors(plan);
    }

    static void bringUp(Batch batch, String name, Optional<Link> link, int mtu) {
        if (link.filter(found -> found.up() && found.mtu() == mtu).isEmpty()) {
            batch.add("link set %s mtu %d up".formatted(name, mtu));
        }
    }

    /**
     * Masqueraded Service traffic takes the address of the outgoing device. With the pods' gateway
     * address, replies come back through the tunnel.
     */
    static void syncTunnelAddresses(
            Batch batch, String name, NetworkPlan plan, Optional<Link> link) {
        List<IpPrefix> desired =
                plan.self().podRanges().stream()
                        .map(range -> IpPrefix.of(range.firstHost()))
                        .toList();
        List<IpPrefix> actual =
                link.map(Link::addresses).orElse(List.of()).stream()
                        .filter(address -> !address.address().isLinkLocalAddress())
                        .map(address -> IpPrefix.of(address.address()))
                        .toList();
        batch.addEach(
                desired,
                actual,
                address ->
                        "address add %s dev %s%s"
                                .formatted(
                                        address,
                                        name,
                                        address.family() == IpFamily.IPV6 ? " nodad" : ""));
        batch.addEach(
                actual, desired, address -> "address delete %s dev %s".formatted(address, name));
    }

    private void syncForwardingDatabase(NetworkPlan plan) throws InterruptedException {
        List<Entry> desired =
                plan.tunnelPeers().stream()
                        .map(peer -> new Entry(peer.underlay(), peer.mac()))
                        .distinct()
                        .toList();
        List<Entry> actual =
                entries(Links.query(commands, "bridge -json fdb show dev " + VXLAN), "mac");
        var batch = new Batch("bridge");
        String command = "fdb %s %s dev " + VXLAN + " dst %s self permanent";
        batch.addEach(
                actual,
                desired,
                entry ->
                        command.formatted("delete", entry.mac(), entry.address().getHostAddress()));
        batch.addEach(
                desired,
                actual,
                entry ->
                        command.formatted(
                                "replace", entry.mac(), entry.address().getHostAddress()));
        batch.run(commands, changes);
    }

    private void syncNeighbors(NetworkPlan plan) throws InterruptedException {
        List<Entry> desired =
                plan.tunnelPeers().stream()
                        .map(peer -> new Entry(peer.gateway(), peer.mac()))
                        .toList();
        List<Entry> actual =
                entries(
                        Links.queryIp(commands, "neighbor show nud permanent dev " + VXLAN),
                        "lladdr");
        var batch = new Batch("ip");
        batch.addEach(
                actual,
                desired,
                entry ->
                        "neighbor delete %s dev %s"
                                .formatted(entry.address().getHostAddress(), VXLAN));
        batch.addEach(
                desired,
                actual,
                entry ->
                        "neighbor replace %s lladdr %s dev %s nud permanent"
                                .formatted(entry.address().getHostAddress(), entry.mac(), VXLAN));
        batch.run(commands, changes);
    }

    private static List<Entry> entries(List<JsonNode> listed, String macField) {
        var entries = new ArrayList<Entry>();
        for (JsonNode json : listed) {
            IpPrefix.parseAddress(json.path("dst").asString(""))
                    .ifPresent(address ->
                            entries.add(new Entry(address, json.path(macField).asString(""))));
        }
        return entries;
    }
}
