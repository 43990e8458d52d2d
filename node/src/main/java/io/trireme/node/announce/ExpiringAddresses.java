package io.trireme.node.announce;

import static io.trireme.node.linux.NativeSocket.struct;

import io.trireme.node.linux.NativeSocket;
import io.trireme.node.linux.SocketNamespace;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;

/**
 * Addresses that the kernel has on a device until their lifetime ends, so that a process cannot
 * leave them behind. They are deprecated and have no subnet, so no outgoing connection uses them.
 */
public record ExpiringAddresses(SocketNamespace namespace, String device) {
    /** The metric that tells these addresses from all others in {@code ip address show}. */
    public static final int METRIC = 116;

    private static final int RTM_NEWADDR = 20;
    private static final int RTM_DELADDR = 21;
    private static final int REQUEST_AND_ACK = 0x5;
    private static final int CREATE_OR_REPLACE = 0x500;
    private static final int IFA_ADDRESS = 1;
    private static final int IFA_LOCAL = 2;
    private static final int IFA_CACHEINFO = 6;
    private static final int IFA_FLAGS = 8;
    private static final int IFA_RT_PRIORITY = 9;
    private static final int NODAD_AND_NOPREFIXROUTE = 0x202;
    private static final int EADDRNOTAVAIL = 99;
    private static final int HEADER_BYTES = 16;

    /** Adds an address, or starts its lifetime again. */
    public void put(InetAddress address, int lifetimeSeconds) throws IOException {
        NativeSocket.check(
                "add " + address.getHostAddress() + " to " + device,
                request(RTM_NEWADDR, CREATE_OR_REPLACE, address, lifetimeSeconds));
    }

    /** Removes an address unless it has expired. */
    public void remove(InetAddress address) throws IOException {
        int result = request(RTM_DELADDR, 0, address, 0);
        if (result != -EADDRNOTAVAIL) {
            NativeSocket.check("remove " + address.getHostAddress() + " from " + device, result);
        }
    }

    /** Returns 0 or a negated errno. */
    @SuppressWarnings("ByteBufferBackingArray") // Both buffers come from struct.
    private int request(int type, int flags, InetAddress address, int lifetimeSeconds)
            throws IOException {
        byte[] bytes = address.getAddress();
        try (var socket =
                NativeSocket.open(namespace, NativeSocket.AF_NETLINK, NativeSocket.SOCK_RAW)) {
            ByteBuffer message = struct(68 + 2 * bytes.length);
            message.putInt(message.capacity())
                    .putShort((short) type)
                    .putShort((short) (REQUEST_AND_ACK | flags))
                    .position(HEADER_BYTES);
            message.put((byte) (address instanceof Inet4Address ? 2 : 10))
                    .put((byte) (bytes.length * 8))
                    .putShort((short) 0)
                    .putInt(socket.deviceIndex(device));
            attribute(message, IFA_ADDRESS, bytes);
            attribute(message, IFA_LOCAL, bytes);
            attribute(message, IFA_FLAGS, struct(4).putInt(NODAD_AND_NOPREFIXROUTE).array());
            attribute(message, IFA_RT_PRIORITY, struct(4).putInt(METRIC).array());
            attribute(message, IFA_CACHEINFO, struct(16).putInt(4, lifetimeSeconds).array());
            socket.send(message.array());
            // The kernel has handled the request when send returns.
            ByteBuffer acknowledgment = struct(256);
            if (socket.receive(acknowledgment.array(), struct(12)) < HEADER_BYTES + 4) {
                throw new IOException("the kernel did not acknowledge a change of " + device);
            }
            return acknowledgment.getInt(HEADER_BYTES);
        }
    }

    private static void attribute(ByteBuffer message, int type, byte[] value) {
        message.putShort((short) (4 + value.length)).putShort((short) type).put(value);
    }
}
