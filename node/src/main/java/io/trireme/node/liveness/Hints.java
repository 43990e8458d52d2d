package io.trireme.node.liveness;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The datagram that asks another agent to probe a node. It shares the port of the DNS server, and
 * begins like a DNS response with an unassigned opcode, which no query has.
 */
final class Hints {
    private static final byte[] HEADER = {
        0, 0, (byte) 0xf8, 0, 't', 'r', 'i', 'h', 'i', 'n', 't', 1
    };
    private static final int NAME_BYTES_MAX = 253;

    static final int BYTES_MAX = HEADER.length + NAME_BYTES_MAX;

    private Hints() {}

    static ByteBuffer encode(String node) {
        byte[] name = node.getBytes(ISO_8859_1);
        return ByteBuffer.allocate(HEADER.length + name.length).put(HEADER).put(name).flip();
    }

    /** Returns the node's name, or empty for any other datagram. The buffer is not changed. */
    static Optional<String> decode(ByteBuffer datagram) {
        int start = datagram.position();
        int length = datagram.remaining() - HEADER.length;
        if (length < 1
                || length > NAME_BYTES_MAX
                || !datagram.slice(start, HEADER.length).equals(ByteBuffer.wrap(HEADER))) {
            return Optional.empty();
        }
        return Optional.of(
                ISO_8859_1.decode(datagram.slice(start + HEADER.length, length)).toString());
    }
}
