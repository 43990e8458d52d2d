package io.trireme.node.network;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.node.linux.IpFamily;
import io.trireme.node.linux.IpPrefix;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.UUID;

/**
 * A next hop on the VXLAN device. A node's MAC address follows from its name, so nodes exchange
 * nothing beyond their Node objects.
 *
 * @param gateway the address that routes name; it only serves to find the MAC address
 * @param underlay the node address to which the encapsulated packets go
 */
record TunnelPeer(InetAddress gateway, String mac, InetAddress underlay) {
    static TunnelPeer of(String nodeName, IpPrefix podRange, InetAddress underlay) {
        // IPv6 needs a link-local gateway, because a global one must have a route of its own.
        InetAddress gateway =
                podRange.family() == IpFamily.IPV4
                        ? podRange.firstHost()
                        : InetAddress.ofLiteral(
                                "fe80::"
                                        + HexFormat.of()
                                                .formatHex(macBytes(nodeName))
                                                .replaceAll("(....)(?!$)", "$1:"));
        return new TunnelPeer(gateway, mac(nodeName), underlay);
    }

    /** A locally administered unicast address. Nodes of all versions must compute the same. */
    static String mac(String name) {
        return HexFormat.ofDelimiter(":").formatHex(macBytes(name));
    }

    private static byte[] macBytes(String name) {
        long hash = UUID.nameUUIDFromBytes(name.getBytes(UTF_8)).getMostSignificantBits();
        byte[] mac = Arrays.copyOf(ByteBuffer.allocate(Long.BYTES).putLong(hash).array(), 6);
        mac[0] = (byte) ((mac[0] & 0xfc) | 0x02);
        return mac;
    }
}
