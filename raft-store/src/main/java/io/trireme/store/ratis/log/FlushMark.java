package io.trireme.store.ratis.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * The index up to which the log is known to be synced, and so may have been acknowledged. It is
 * stored as eight bytes and their CRC-32C, which one sector write replaces atomically.
 */
record FlushMark(long index) {
    static final String FILE = "flush-index";

    /** The log was written by a release that keeps no mark, or the mark is unreadable. */
    static final FlushMark UNKNOWN = new FlushMark(-2);

    /** The log is losing a suffix that conflicts with the leader's log. */
    static final FlushMark TRUNCATING = new FlushMark(-3);

    private static final int BYTES = Long.BYTES + Integer.BYTES;

    static FlushMark read(LogDisk disk) throws IOException {
        byte[] bytes = disk.names().contains(FILE) ? disk.read(FILE) : new byte[0];
        if (bytes.length != BYTES) {
            return UNKNOWN;
        }
        var mark = new FlushMark(ByteBuffer.wrap(bytes).getLong());
        return Arrays.equals(bytes, mark.encode()) ? mark : UNKNOWN;
    }

    byte[] encode() {
        var bytes = ByteBuffer.allocate(BYTES).putLong(index);
        var crc = new CRC32C();
        crc.update(bytes.array(), 0, Long.BYTES);
        return bytes.putInt((int) crc.getValue()).array();
    }

    /** Whether the mark was being kept when the segment with this first index was started. */
    boolean covers(long segmentStart) {
        return index >= segmentStart - 1;
    }
}
