package io.trireme.node.announce;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The Ethernet frames of one device: ARP (RFC 826, RFC 5227), neighbor discovery (RFC 4861) and
 * advertisements. A MAC address is the low 48 bits of a long.
 */
@SuppressWarnings("ByteBufferBackingArray") // Every outgoing buffer is allocated here.
record Frames(long mac) {
    static final int ARP = 0x0806;
    static final int IPV6 = 0x86dd;

    /** IEEE 802's first EtherType for local use. */
    static final int ELECTION = 0x88b5;

    private static final long BROADCAST = 0xffff_ffff_ffffL;
    private static final int HEADER_BYTES = 14;

    /** Hardware type Ethernet, protocol IPv4, and the sizes of their addresses. */
    private static final long ARP_PREFIX = 0x0001_0800_0604L;

    private static final int ARP_REQUEST = 1;
    private static final int ARP_REPLY = 2;
    private static final int ICMPV6 = 58;
    private static final int SOLICITATION = 135;
    private static final int ADVERTISEMENT = 136;
    private static final int SOLICITED = 0x40;
    private static final int OVERRIDE = 0x20;
    private static final InetAddress NO_IPV4 = InetAddress.ofLiteral("0.0.0.0");
    private static final InetAddress NO_IPV6 = InetAddress.ofLiteral("::");
    private static final InetAddress ALL_NODES = InetAddress.ofLiteral("ff02::1");

    /** A frame from another machine. */
    sealed interface Received {}

    record Question(InetAddress target, long fromMac, InetAddress from) implements Received {}

    record Answer(InetAddress target, long fromMac) implements Received {}

    record ElectionPayload(ByteBuffer bytes) implements Received {}

    /** Empty for other, damaged and this device's own frames. */
    Optional<Received> parse(ByteBuffer frame) {
        if (frame.limit() < HEADER_BYTES || macAt(frame, 6) == mac) {
            return Optional.empty();
        }
        ByteBuffer payload = frame.slice(HEADER_BYTES, frame.limit() - HEADER_BYTES);
        return switch (Short.toUnsignedInt(frame.getShort(12))) {
            case ARP -> parseArp(payload);
            case IPV6 -> parseNdp(payload, macAt(frame, 6));
            case ELECTION -> Optional.of(new ElectionPayload(payload));
            default -> Optional.empty();
        };
    }

    private static Optional<Received> parseArp(ByteBuffer arp) {
        if (arp.limit() < 28 || macAt(arp, 0) != ARP_PREFIX) {
            return Optional.empty();
        }
        InetAddress sender = address(arp, 14, 4);
        InetAddress target = address(arp, 24, 4);
        // A gratuitous request asks nothing. Answering it would start a contest for the caches.
        if (arp.getShort(6) == ARP_REPLY || sender.equals(target)) {
            return Optional.of(new Answer(sender, macAt(arp, 8)));
        }
        return arp.getShort(6) == ARP_REQUEST
                ? Optional.of(new Question(target, macAt(arp, 8), sender))
                : Optional.empty();
    }

    private static Optional<Received> parseNdp(ByteBuffer ip, long fromMac) {
        // A hop limit of 255 proves that no router has forwarded the packet.
        if (ip.limit() < 64 || ip.get(6) != ICMPV6 || ip.get(7) != (byte) 255 || ip.get(41) != 0) {
            return Optional.empty();
        }
        InetAddress source = address(ip, 8, 16);
        InetAddress target = address(ip, 48, 16);
        // The JDK turns an IPv4-mapped address into an IPv4 address.
        if (source instanceof Inet4Address || target instanceof Inet4Address) {
            return Optional.empty();
        }
        return switch (Byte.toUnsignedInt(ip.get(40))) {
            case SOLICITATION -> Optional.of(new Question(target, fromMac, source));
            case ADVERTISEMENT -> Optional.of(new Answer(target, fromMac));
            default -> Optional.empty();
        };
    }

    byte[] answer(Question question) {
        InetAddress target = question.target();
        if (target instanceof Inet4Address) {
            return arp(question.fromMac(), ARP_REPLY, target, question.from());
        }
        return question.from().isAnyLocalAddress()
                ? announcement(target)
                : advertisement(question.fromMac(), question.from(), SOLICITED | OVERRIDE, target);
    }

    /** Asks who has an address. It names no sender, so it changes no cache. */
    byte[] probe(InetAddress address) {
        if (address instanceof Inet4Address) {
            return arp(BROADCAST, ARP_REQUEST, NO_IPV4, address);
        }
        InetAddress group = solicitedNodeGroup(address);
        var icmp = ByteBuffer.allocate(24).putLong((long) SOLICITATION << 56);
        return icmpv6(multicastMac(group), NO_IPV6, group, icmp.put(address.getAddress()));
    }

    /** Makes all caches on the segment point an address at this device. */
    byte[] announcement(InetAddress address) {
        return address instanceof Inet4Address
                ? arp(BROADCAST, ARP_REQUEST, address, address)
                : advertisement(multicastMac(ALL_NODES), ALL_NODES, OVERRIDE, address);
    }

    byte[] election(byte[] payload) {
        return ethernet(BROADCAST, ELECTION, payload.length).put(payload).array();
    }

    /** The multicast group to which solicitations for an IPv6 address are sent. */
    static InetAddress solicitedNodeGroup(InetAddress address) {
        byte[] group = InetAddress.ofLiteral("ff02::1:ff00:0").getAddress();
        return address(ByteBuffer.wrap(group).put(13, address.getAddress(), 13, 3), 0, 16);
    }

    private byte[] arp(long to, int operation, InetAddress sender, InetAddress target) {
        ByteBuffer frame = ethernet(to, ARP, 28);
        putMac(frame, ARP_PREFIX).putShort((short) operation);
        putMac(frame, mac).put(sender.getAddress());
        return putMac(frame, operation == ARP_REPLY ? to : 0).put(target.getAddress()).array();
    }

    private byte[] advertisement(long toMac, InetAddress to, int flags, InetAddress target) {
        var icmp = ByteBuffer.allocate(32).putInt(ADVERTISEMENT << 24).putInt(flags << 24);
        // The option "target link-layer address", one unit of eight bytes long.
        icmp.put(target.getAddress()).putShort((short) 0x0201);
        return icmpv6(toMac, target, to, putMac(icmp, mac));
    }

    private byte[] icmpv6(long toMac, InetAddress from, InetAddress to, ByteBuffer icmp) {
        int length = icmp.capacity();
        ByteBuffer frame = ethernet(toMac, IPV6, 40 + length);
        frame.putInt(6 << 28).putShort((short) length).put((byte) ICMPV6).put((byte) 255);
        int addresses = frame.position();
        frame.put(from.getAddress()).put(to.getAddress()).put(icmp.array());
        int sum = length + ICMPV6;
        for (int i = addresses; i < frame.capacity(); i += 2) {
            sum += Short.toUnsignedInt(frame.getShort(i));
            sum = (sum & 0xffff) + (sum >>> 16);
        }
        return frame.putShort(addresses + 34, (short) ~sum).array();
    }

    private ByteBuffer ethernet(long to, int type, int payloadBytes) {
        var frame = ByteBuffer.allocate(HEADER_BYTES + payloadBytes);
        return putMac(putMac(frame, to), mac).putShort((short) type);
    }

    private static long multicastMac(InetAddress group) {
        return 0x3333L << 32
                | Integer.toUnsignedLong(ByteBuffer.wrap(group.getAddress()).getInt(12));
    }

    static long macAt(ByteBuffer bytes, int index) {
        return (long) Short.toUnsignedInt(bytes.getShort(index)) << 32
                | Integer.toUnsignedLong(bytes.getInt(index + 2));
    }

    private static ByteBuffer putMac(ByteBuffer bytes, long mac) {
        return bytes.putShort((short) (mac >>> 32)).putInt((int) mac);
    }

    static InetAddress address(ByteBuffer bytes, int index, int size) {
        byte[] address = new byte[size];
        bytes.get(index, address);
        try {
            return InetAddress.getByAddress(address);
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("address of " + size + " bytes", e);
        }
    }
}
