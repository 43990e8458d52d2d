package io.trireme.store.ratis.log;

import io.trireme.store.ratis.files.Sectors;

import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The bytes of a log segment, in Ratis' format: eight bytes of header, then entries of a size
 * (seven bits a byte), that many bytes, and a CRC-32C of both; zeros to the end of the file.
 */
final class LogSegmentFile {
    static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);
    private static final int CHECKSUM_BYTES = Integer.BYTES;

    /** The first byte of every entry. */
    private static final byte TERM_TAG = 0x08;

    private final byte[] bytes;

    /** After the last of the bytes that are not zero. */
    private final int written;

    private int end = HEADER.length;
    private int lastStart = -1;

    LogSegmentFile(byte[] bytes) {
        this.bytes = bytes;
        int last = bytes.length;
        while (last > 0 && bytes[last - 1] == 0) {
            last--;
        }
        this.written = last;
        for (int next = endOfEntry(bytes, end); next > 0; next = endOfEntry(bytes, end)) {
            lastStart = end;
            end = next;
        }
    }

    /** The bytes that an entry takes, with its size and checksum. */
    static int sizeOf(LogEntryProto entry) {
        return CodedOutputStream.computeMessageSizeNoTag(entry) + CHECKSUM_BYTES;
    }

    /** Writes an entry at the start of a buffer. */
    static void encode(LogEntryProto entry, byte[] buffer) throws IOException {
        var out = CodedOutputStream.newInstance(buffer);
        out.writeMessageNoTag(entry);
        int length = out.getTotalBytesWritten();
        ByteBuffer.wrap(buffer).putInt(length, checksum(buffer, 0, length));
    }

    /** Reads the bytes of exactly one entry. */
    static LogEntryProto decode(byte[] bytes) throws IOException {
        if (endOfEntry(bytes, 0) != bytes.length) {
            throw new IOException("the entry does not match its checksum");
        }
        return entry(bytes, 0);
    }

    private static int checksum(byte[] bytes, int from, int to) {
        var crc = new CRC32C();
        crc.update(bytes, from, to - from);
        return (int) crc.getValue();
    }

    /** The index of the last good entry, or -1. */
    long lastIndex() throws IOException {
        return lastStart < 0 ? -1 : entry(bytes, lastStart).getIndex();
    }

    /** The good entries, in order. */
    List<LogEntryProto> entries() throws IOException {
        List<LogEntryProto> entries = new ArrayList<>();
        for (int start = HEADER.length; start < end; start = endOfEntry(bytes, start)) {
            entries.add(entry(bytes, start));
        }
        return entries;
    }

    /** Whether nothing but good entries was written. */
    boolean wholeToTheEnd() {
        return written == 0 || (written <= end && headerFits());
    }

    /**
     * Whether the file ends in the beginning of an entry. A whole entry that does not match its
     * checksum, and one with another behind it, are not torn in this way.
     */
    boolean torn() throws IOException {
        if (written <= end || !headerFits()) {
            return false;
        }
        long entryEnd = size(bytes, end) <= 0 ? Long.MAX_VALUE : claimedEnd();
        boolean unfinished = written <= entryEnd - CHECKSUM_BYTES || entryEnd > bytes.length;
        return unfinished && !wholeWithAnotherSize() && !entryFollows();
    }

    /**
     * Whether a sector of the first bad entry is unwritten. Anything may follow, since the sectors
     * of one flush reach the disk in any order.
     */
    boolean lacksSector() throws IOException {
        // A damaged size can reach into the preallocated zeros, which prove nothing.
        long to = claimedEnd() <= written + CHECKSUM_BYTES ? claimedEnd() : written;
        // The first sector may hold nothing of the entry but its size.
        boolean lacksFirst = Sectors.anyUnwritten(bytes, end, end + 1L);
        return written > end
                && headerFits()
                && (lacksFirst
                        || (Sectors.anyUnwritten(bytes, end, to) && !wholeWithAnotherSize()));
    }

    /** The end of the first bad entry, by its own size. */
    private long claimedEnd() {
        long size = size(bytes, end);
        return end + sizeBytes(size) + size + CHECKSUM_BYTES;
    }

    /** The bytes after the good entries. */
    byte[] tail() {
        return Arrays.copyOfRange(bytes, end, written);
    }

    private boolean headerFits() {
        return bytes.length >= HEADER.length
                && Arrays.equals(bytes, 0, HEADER.length, HEADER, 0, HEADER.length);
    }

    /** Where the entry that begins here ends, or -1 if it is not whole and right. */
    private static int endOfEntry(byte[] bytes, int start) {
        long size = size(bytes, start);
        long checksumAt = start + sizeBytes(size) + size;
        if (size <= 0 || checksumAt + CHECKSUM_BYTES > bytes.length) {
            return -1;
        }
        boolean right =
                checksum(bytes, start, (int) checksumAt)
                        == ByteBuffer.wrap(bytes).getInt((int) checksumAt);
        return right ? (int) checksumAt + CHECKSUM_BYTES : -1;
    }

    private static LogEntryProto entry(byte[] bytes, int start) throws IOException {
        long size = size(bytes, start);
        var in =
                UnsafeByteOperations.unsafeWrap(bytes, start + sizeBytes(size), (int) size)
                        .newCodedInput();
        in.enableAliasing(true);
        return LogEntryProto.parseFrom(in);
    }

    /** Only the size of the last entry was damaged: it may have been acknowledged. */
    private boolean wholeWithAnotherSize() throws IOException {
        for (int entryEnd = written; entryEnd < written + CHECKSUM_BYTES; entryEnd++) {
            for (int sizeBytes = 1; sizeBytes <= 5; sizeBytes++) {
                int size = entryEnd - CHECKSUM_BYTES - sizeBytes - end;
                if (entryEnd <= bytes.length && size > 0 && sizeBytes(size) == sizeBytes) {
                    var crc = new CRC32C();
                    var encoded = new byte[sizeBytes];
                    CodedOutputStream.newInstance(encoded).writeUInt32NoTag(size);
                    crc.update(encoded);
                    crc.update(bytes, end + sizeBytes, size);
                    int found = ByteBuffer.wrap(bytes).getInt(entryEnd - CHECKSUM_BYTES);
                    if ((int) crc.getValue() == found) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    private boolean entryFollows() {
        for (int start = end + 1; start < written; start++) {
            // The tag spares most checksums, which for a large entry would take many seconds.
            int tagAt = start + sizeBytes(size(bytes, start));
            if (tagAt < written && bytes[tagAt] == TERM_TAG && endOfEntry(bytes, start) > 0) {
                return true;
            }
        }
        return false;
    }

    /** The size that stands here, or -1. */
    private static long size(byte[] bytes, int start) {
        long value = 0;
        for (int i = 0; i < 5 && start + i < bytes.length; i++) {
            value |= (long) (bytes[start + i] & 0x7f) << (7 * i);
            if (bytes[start + i] >= 0) {
                return value;
            }
        }
        return -1;
    }

    private static int sizeBytes(long size) {
        return CodedOutputStream.computeUInt64SizeNoTag(Math.max(0, size));
    }
}
