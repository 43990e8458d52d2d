package io.trireme.node.linux;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * A subscription to rtnetlink(7). Addresses are observed through the routes that the kernel derives
 * from them, so the renewal of a lifetime is no event. Neither is a pod that starts or stops.
 */
final class RoutingEvents implements AutoCloseable {
    private static final int NETLINK_ROUTE = 0;

    /** RTNLGRP_LINK, and RTNLGRP_IPV4_ and RTNLGRP_IPV6_ with ROUTE, RULE and NETCONF. */
    private static final List<Integer> GROUPS = List.of(1, 7, 8, 24, 11, 19, 25);

    private static final int RTM_NEWLINK = 16;
    private static final int RTM_DELLINK = 17;
    private static final int RTM_NEWROUTE = 24;
    private static final int RTM_DELROUTE = 25;
    private static final int RTM_DELRULE = 33;
    private static final int RTM_NEWNETCONF = 80;
    private static final int RTPROT_KERNEL = 2;
    private static final int RTA_DST = 1;
    private static final int IFLA_IFNAME = 3;
    private static final int IFF_UP = 1;
    private static final int AF_BRIDGE = 7;
    private static final int NETCONFA_IFINDEX = 1;
    private static final int ALL_DEVICES = -1;
    private static final int MESSAGES_MAX = 1000;

    private final NativeSocket socket;

    private RoutingEvents(NativeSocket socket) {
        this.socket = socket;
    }

    static RoutingEvents open(SocketNamespace namespace) throws IOException {
        var socket = NativeSocket.openNetlink(namespace, NETLINK_ROUTE);
        int groups = GROUPS.stream().mapToInt(group -> 1 << (group - 1)).sum();
        try {
            socket.bind(
                    NativeSocket.struct(12)
                            .putShort((short) NativeSocket.AF_NETLINK)
                            .putInt(8, groups));
            return new RoutingEvents(socket);
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /** Consumes the waiting events, and returns whether one of them may call for a repair. */
    boolean drain() throws IOException {
        boolean relevant = false;
        for (int i = 0; i < MESSAGES_MAX; i++) {
            Optional<NetlinkMessage> event = NetlinkMessage.receive(socket);
            if (event.isEmpty()) {
                break;
            }
            relevant |= isRelevant(event.get());
        }
        return relevant;
    }

    private static boolean isRelevant(NetlinkMessage event) {
        return switch (event.type()) {
            case NetlinkMessage.OVERRUN, RTM_DELRULE -> true;
            case RTM_NEWLINK -> isOwnDeviceDown(event);
            case RTM_DELLINK -> isOwnDeviceDown(event) || isDetachedPort(event);
            case RTM_NEWROUTE -> isAddressRoute(event);
            case RTM_DELROUTE ->
                    isAddressRoute(event) || protocol(event) == KernelMonitor.ROUTE_PROTOCOL;
            case RTM_NEWNETCONF ->
                    event.findAttribute(4, NETCONFA_IFINDEX)
                            .filter(index -> index.getInt() == ALL_DEVICES)
                            .isPresent();
            default -> false;
        };
    }

    private static boolean isOwnDeviceDown(NetlinkMessage link) {
        return (link.byteAt(8) & IFF_UP) == 0
                && link.findAttribute(16, IFLA_IFNAME)
                        .filter(name -> UTF_8.decode(name).toString().startsWith("trireme"))
                        .isPresent();
    }

    /** The device of a pod that stops goes down before it leaves its bridge. */
    private static boolean isDetachedPort(NetlinkMessage link) {
        return link.byteAt(0) == AF_BRIDGE && (link.byteAt(8) & IFF_UP) != 0;
    }

    /** Leaves out fe80::/10 and ff00::/8, which every pod's device has. */
    private static boolean isAddressRoute(NetlinkMessage route) {
        return protocol(route) == RTPROT_KERNEL
                && route.findAttribute(12, RTA_DST)
                        .filter(address -> Byte.toUnsignedInt(address.get()) < 0xfe)
                        .isPresent();
    }

    private static int protocol(NetlinkMessage route) {
        return route.byteAt(5);
    }

    @Override
    public void close() {
        socket.close();
    }
}
