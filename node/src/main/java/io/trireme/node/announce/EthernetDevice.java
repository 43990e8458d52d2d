package io.trireme.node.announce;

import static io.trireme.node.linux.NativeSocket.struct;

import io.trireme.node.linux.NativeSocket;
import io.trireme.node.linux.SocketNamespace;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Packet sockets on one device, for ARP, neighbor discovery and the election. For one thread. */
final class EthernetDevice implements AutoCloseable {
    private static final int AF_INET6 = 10;
    private static final int AF_PACKET = 17;
    private static final int SOL_SOCKET = 1;
    private static final int SO_ATTACH_FILTER = 26;
    private static final int IPPROTO_IPV6 = 41;
    private static final int IPV6_JOIN_GROUP = 20;
    private static final int SIOCGIFFLAGS = 0x8913;
    private static final int SIOCGIFHWADDR = 0x8927;
    private static final int IFF_RUNNING = 0x40;
    private static final int ARPHRD_ETHER = 1;
    private static final int PACKET_OTHERHOST = 3;
    private static final int FRAME_BYTES_MAX = 1514;

    /** For each socket and call, so that a flood of frames cannot hold up the election. */
    private static final int BATCH_MAX = 512;

    /**
     * Classic BPF that passes only the ICMPv6 types 135 and 136: code, jump if true, if false, k.
     */
    private static final int[][] NDP_FILTER = {
        {0x30, 0, 0, 20},
        {0x15, 0, 4, 58},
        {0x30, 0, 0, 54},
        {0x15, 1, 0, 135},
        {0x15, 0, 1, 136},
        {0x06, 0, 0, FRAME_BYTES_MAX},
        {0x06, 0, 0, 0}
    };

    private final SocketNamespace namespace;
    private final String name;
    private final List<NativeSocket> sockets = new ArrayList<>();
    private final Map<InetAddress, NativeSocket> memberships = new HashMap<>();
    private final byte[] buffer = new byte[FRAME_BYTES_MAX];
    private int index;
    private Frames frames;

    private EthernetDevice(SocketNamespace namespace, String name) {
        this.namespace = namespace;
        this.name = name;
    }

    static EthernetDevice open(SocketNamespace namespace, String name) throws IOException {
        var device = new EthernetDevice(namespace, name);
        try {
            for (int type : List.of(Frames.ELECTION, Frames.ARP, Frames.IPV6)) {
                device.listen(type);
            }
            device.frames = new Frames(device.readMac());
            return device;
        } catch (IOException | RuntimeException e) {
            device.close();
            throw e;
        }
    }

    private void listen(int etherType) throws IOException {
        var socket = NativeSocket.open(namespace, AF_PACKET, NativeSocket.SOCK_RAW);
        sockets.add(socket);
        index = socket.deviceIndex(name);
        if (etherType == Frames.IPV6) {
            attachNdpFilter(socket);
        }
        socket.bind(
                struct(20)
                        .putShort((short) AF_PACKET)
                        .put((byte) (etherType >> 8))
                        .put((byte) etherType)
                        .putInt(index));
    }

    @SuppressWarnings("ByteBufferBackingArray") // The buffer comes from struct.
    private static void attachNdpFilter(NativeSocket socket) throws IOException {
        ByteBuffer code = struct(8 * NDP_FILTER.length);
        for (int[] line : NDP_FILTER) {
            code.putShort((short) line[0]).put((byte) line[1]).put((byte) line[2]).putInt(line[3]);
        }
        try (var arena = Arena.ofConfined()) {
            long address = arena.allocateFrom(ValueLayout.JAVA_BYTE, code.array()).address();
            socket.setOption(
                    SOL_SOCKET,
                    SO_ATTACH_FILTER,
                    struct(16).putShort((short) NDP_FILTER.length).putLong(8, address));
        }
    }

    private long readMac() throws IOException {
        ByteBuffer address = sockets.getFirst().queryDevice(SIOCGIFHWADDR, name);
        if (address.getShort(0) != ARPHRD_ETHER) {
            throw new IOException("device " + name + " is not an Ethernet device");
        }
        return Frames.macAt(address.order(ByteOrder.BIG_ENDIAN), 2);
    }

    Frames frames() {
        return frames;
    }

    /** A machine without a carrier hears nobody, and would elect itself for every address. */
    void requireUsable() throws IOException {
        if ((sockets.getFirst().queryDevice(SIOCGIFFLAGS, name).getShort(0) & IFF_RUNNING) == 0) {
            throw new IOException("device " + name + " is down or has no carrier");
        }
        if (readMac() != frames.mac()) {
            throw new IOException("device " + name + " has a new MAC address");
        }
    }

    void send(byte[] frame) throws IOException {
        sockets.getFirst().send(frame);
    }

    /** Returns the frames that have arrived, after waiting for the first at most this long. */
    List<Frames.Received> receive(long millis) throws IOException {
        NativeSocket.awaitMessage(sockets, millis);
        var received = new ArrayList<Frames.Received>();
        ByteBuffer sender = struct(20);
        for (NativeSocket socket : sockets) {
            for (int i = 0; i < BATCH_MAX; i++) {
                int size = socket.receive(buffer, sender);
                if (size < 0) {
                    break;
                }
                // A device also gets the frames of its VLANs, and in promiscuous mode everyone's.
                if (sender.getInt(4) == index && sender.get(10) < PACKET_OTHERHOST) {
                    frames.parse(ByteBuffer.wrap(Arrays.copyOf(buffer, size)))
                            .ifPresent(received::add);
                }
            }
        }
        return received;
    }

    /** Has the device and snooping switches deliver the solicitations for these addresses. */
    void receiveSolicitationsFor(Set<InetAddress> addresses) throws IOException {
        for (InetAddress address : List.copyOf(memberships.keySet())) {
            if (!addresses.contains(address)) {
                memberships.remove(address).close();
            }
        }
        for (InetAddress address : addresses) {
            if (address instanceof Inet6Address && !memberships.containsKey(address)) {
                // The kernel limits the groups of one socket.
                var socket = NativeSocket.open(namespace, AF_INET6, NativeSocket.SOCK_DGRAM);
                memberships.put(address, socket);
                socket.setOption(
                        IPPROTO_IPV6,
                        IPV6_JOIN_GROUP,
                        struct(20)
                                .put(Frames.solicitedNodeGroup(address).getAddress())
                                .putInt(index));
            }
        }
    }

    @Override
    public void close() {
        sockets.forEach(NativeSocket::close);
        memberships.values().forEach(NativeSocket::close);
    }
}
