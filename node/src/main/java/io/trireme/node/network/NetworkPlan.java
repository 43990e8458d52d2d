package io.trireme.node.network;

import io.trireme.node.linux.IpFamily;
import io.trireme.node.linux.IpPrefix;
import io.trireme.node.linux.Links;
import io.trireme.node.linux.Links.Link;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The desired network configuration of this node.
 *
 * @param self this node; its first address is the one that tunnels use
 * @param uplink the device that has this address
 * @param mtu of pods, the bridge and the tunnel's device
 * @param podRanges of this node and of all nodes that it has routes to; they do not overlap
 * @param nodeAddresses of the same nodes
 * @param problems the nodes that get no route, each with the reason
 */
record NetworkPlan(
        NodeNetwork self,
        String uplink,
        int mtu,
        List<Route> routes,
        List<TunnelPeer> tunnelPeers,
        List<IpPrefix> podRanges,
        List<InetAddress> nodeAddresses,
        Optional<WireGuardPlan> wireGuard,
        List<String> problems) {
    static final String BRIDGE = "trireme0";
    static final String VXLAN = "trireme-vxlan";
    static final String WIREGUARD = "trireme-wg";

    private static final int VXLAN_BYTES = 30;
    private static final int WIREGUARD_BYTES = 40;
    private static final int IPV4_BYTES = 20;
    private static final int IPV6_BYTES = 40;
    private static final int MTU_MAX = 65_535;

    /**
     * @throws IllegalStateException if the node's address is on none of its devices
     */
    static NetworkPlan of(
            NodeNetwork self, List<NodeNetwork> nodes, List<IpPrefix> serviceRanges, Links links) {
        var planner = new Planner(self, links);
        // If two pod ranges overlap, the older node keeps its routes.
        nodes.stream()
                .filter(node -> !node.name().equals(self.name()))
                .sorted(Comparator.comparing(NodeNetwork::created).thenComparing(NodeNetwork::name))
                .forEach(planner::addPeer);
        serviceRanges.forEach(planner::addServiceRange);
        return planner.plan();
    }

    /** An address of this node, with its subnet and device. */
    private record Attachment(InetAddress address, IpPrefix subnet, Link link) {}

    private static final class Planner {
        private final NodeNetwork self;
        private final List<Attachment> attachments;
        private final Attachment primary;
        private final Map<List<Object>, Route> routes = new LinkedHashMap<>();
        private final List<TunnelPeer> tunnelPeers = new ArrayList<>();
        private final NavigableSet<IpPrefix> podRanges = new TreeSet<>();
        private final NavigableSet<IpPrefix> nodeAddresses = new TreeSet<>();
        private final Map<NodeNetwork, List<IpPrefix>> validRanges = new LinkedHashMap<>();
        private final List<String> problems = new ArrayList<>();

        Planner(NodeNetwork self, Links links) {
            this.self = self;
            this.attachments =
                    self.addresses().stream()
                            .flatMap(address -> attachments(address, links))
                            .toList();
            InetAddress address = self.addresses().getFirst();
            if (attachments.isEmpty() || !attachments.getFirst().address().equals(address)) {
                throw new IllegalStateException(
                        "no network device has the node's address " + address.getHostAddress());
            }
            this.primary = attachments.getFirst();
            podRanges.addAll(self.podRanges());
            self.addresses().forEach(own -> nodeAddresses.add(IpPrefix.of(own)));
        }

        NetworkPlan plan() {
            Optional<WireGuardPlan> wireGuard =
                    self.encryption().required()
                            ? Optional.of(WireGuardPlan.of(self, validRanges, problems::add))
                            : Optional.empty();
            wireGuard.ifPresent(this::addWireGuardRoutes);

            // A pod's MTU cannot change, so it leaves space for VXLAN before any node needs that.
            int overhead =
                    (IpFamily.of(primary.address()) == IpFamily.IPV4 ? IPV4_BYTES : IPV6_BYTES)
                            + (wireGuard.isPresent() ? WIREGUARD_BYTES : VXLAN_BYTES);
            return new NetworkPlan(
                    self,
                    primary.link().name(),
                    Math.min(primary.link().mtu(), MTU_MAX) - overhead,
                    List.copyOf(routes.values()),
                    List.copyOf(tunnelPeers),
                    List.copyOf(podRanges),
                    nodeAddresses.stream().map(IpPrefix::network).toList(),
                    wireGuard,
                    List.copyOf(problems));
        }

        /** The device drops a packet for which it has no peer, so these need not wait for keys. */
        private void addWireGuardRoutes(WireGuardPlan wireGuard) {
            for (IpPrefix range : wireGuard.podRanges()) {
                if (!self.podRanges().contains(range)) {
                    add(
                            new Route(
                                    Route.MAIN_TABLE,
                                    range,
                                    Optional.empty(),
                                    WIREGUARD,
                                    source(range)));
                }
            }
            for (InetAddress peer : wireGuard.peerAddresses()) {
                add(
                        new Route(
                                Route.POD_TABLE,
                                IpPrefix.of(peer),
                                Optional.empty(),
                                WIREGUARD,
                                Optional.empty()));
            }
        }

        void addPeer(NodeNetwork peer) {
            if (peer.addresses().isEmpty()) {
                if (!peer.podRanges().isEmpty()) {
                    problems.add("node %s has no usable address".formatted(peer.name()));
                }
                return;
            }
            peer.addresses().forEach(address -> nodeAddresses.add(IpPrefix.of(address)));
            var valid = new ArrayList<IpPrefix>();
            for (IpPrefix range : peer.podRanges()) {
                findProblem(peer, range)
                        .or(() ->
                                self.encryption().required()
                                        ? Optional.empty()
                                        : addRoutes(peer, range))
                        .ifPresentOrElse(
                                problem ->
                                        problems.add(
                                                "node %s, pod range %s: %s"
                                                        .formatted(peer.name(), range, problem)),
                                () -> valid.add(range));
            }
            podRanges.addAll(valid);
            validRanges.put(peer, valid);
        }

        /**
         * The kernel needs a route before it applies the Service rules to a connection of the node.
         * This one leads to the bridge, so packets for unused Service addresses stay on the node.
         */
        void addServiceRange(IpPrefix range) {
            add(new Route(Route.MAIN_TABLE, range, Optional.empty(), BRIDGE, source(range)));
        }

        private Optional<String> findProblem(NodeNetwork peer, IpPrefix range) {
            if (Stream.of(podRanges.floor(range), podRanges.ceiling(range))
                    .anyMatch(other -> other != null && other.overlaps(range))) {
                return Optional.of("it overlaps the pod range of another node");
            }
            if (Stream.concat(self.addresses().stream(), peer.addresses().stream())
                    .anyMatch(range::contains)) {
                return Optional.of("it contains the address of a node");
            }
            if (peer.addresses().stream().anyMatch(self.addresses()::contains)) {
                return Optional.of("the node has the same address as this one");
            }
            return Optional.empty();
        }

        /** Returns the problem, if there is no way to the peer. */
        private Optional<String> addRoutes(NodeNetwork peer, IpPrefix range) {
            Optional<InetAddress> address = peer.findAddress(range.family());
            Optional<Attachment> shared =
                    attachments.stream()
                            .filter(own -> address.filter(own.subnet()::contains).isPresent())
                            .findFirst();
            // Both ends must decide alike, or reverse path filtering drops their packets.
            if (shared.isPresent() && !self.alwaysTunnel() && !peer.alwaysTunnel()) {
                add(
                        new Route(
                                Route.MAIN_TABLE,
                                range,
                                address,
                                shared.get().link().name(),
                                source(range)));
                return Optional.empty();
            }
            Optional<InetAddress> underlay = peer.findAddress(IpFamily.of(primary.address()));
            if (underlay.isEmpty()) {
                return Optional.of("the node has no address in the family of this node's");
            }
            var tunnel = TunnelPeer.of(peer.name(), range, underlay.get());
            Optional<InetAddress> gateway = Optional.of(tunnel.gateway());
            tunnelPeers.add(tunnel);
            add(new Route(Route.MAIN_TABLE, range, gateway, VXLAN, source(range)));
            // Packets from pods to the peer itself take the tunnel too, because routers in between
            // do not know pod addresses. The VXLAN packets must not, so this is a table of its own.
            address.ifPresent(node ->
                    add(
                            new Route(
                                    Route.POD_TABLE,
                                    IpPrefix.of(node),
                                    gateway,
                                    VXLAN,
                                    Optional.empty())));
            return Optional.empty();
        }

        private void add(Route route) {
            routes.putIfAbsent(List.of(route.table(), route.destination()), route);
        }

        private Optional<InetAddress> source(IpPrefix destination) {
            return attachments.stream()
                    .map(Attachment::address)
                    .filter(address -> IpFamily.of(address) == destination.family())
                    .findFirst();
        }

        private static Stream<Attachment> attachments(InetAddress address, Links links) {
            return links.all().stream()
                    .flatMap(link ->
                            link.addresses().stream()
                                    .filter(own -> own.address().equals(address))
                                    .map(own -> new Attachment(address, own.subnet(), link)));
        }
    }
}
