package io.trireme.node.linux;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;

/** The start of a netlink message. Attributes beyond {@link #BYTES_MAX} are cut off. */
record NetlinkMessage(ByteBuffer bytes) {
    static final int HEADER_BYTES = 16;
    static final int BYTES_MAX = 512;

    /** NLMSG_OVERRUN: messages were lost. */
    static final int OVERRUN = 4;

    /** Empty if no message is waiting. */
    static Optional<NetlinkMessage> receive(NativeSocket socket) throws IOException {
        byte[] buffer = new byte[BYTES_MAX];
        int size = socket.receive(buffer, NativeSocket.struct(12));
        ByteBuffer bytes = ByteBuffer.wrap(buffer).order(ByteOrder.nativeOrder());
        if (size == NativeSocket.OVERRUN) {
            return Optional.of(new NetlinkMessage(bytes.putShort(4, (short) OVERRUN)));
        }
        return size < HEADER_BYTES
                ? Optional.empty()
                : Optional.of(new NetlinkMessage(bytes.limit(size)));
    }

    int type() {
        return bytes.getShort(4);
    }

    /** A byte of the structure that follows the header. */
    int byteAt(int offset) {
        return Byte.toUnsignedInt(bytes.get(HEADER_BYTES + offset));
    }

    /**
     * An attribute's value, in network byte order.
     *
     * @param structBytes the size of the structure between the header and the attributes
     */
    Optional<ByteBuffer> findAttribute(int structBytes, int type) {
        int position = HEADER_BYTES + structBytes;
        while (position + 4 <= bytes.limit()) {
            int length = bytes.getShort(position);
            if (length < 4 || position + length > bytes.limit()) {
                break;
            }
            if (bytes.getShort(position + 2) == type) {
                return Optional.of(bytes.slice(position + 4, length - 4));
            }
            position += align(length);
        }
        return Optional.empty();
    }

    static int align(int length) {
        return (length + 3) & ~3;
    }
}
