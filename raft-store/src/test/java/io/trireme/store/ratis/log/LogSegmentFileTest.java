package io.trireme.store.ratis.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.IntFunction;
import java.util.zip.CRC32C;

/** What a crash may leave at the end of a file of the log, and what it may not. */
public class LogSegmentFileTest {
    @Test
    void anEntryThatIsCutAnywhereBeforeItsChecksumIsTorn() throws IOException {
        byte[] whole = entries(3);
        int last = startOfLast(whole);
        for (int cut = last + 1; cut < whole.length - 4; cut++) {
            // The zeros that Ratis allocates ahead, or the end of the file.
            LogSegmentFile zeros =
                    new LogSegmentFile(Arrays.copyOf(Arrays.copyOf(whole, cut), 4_000));
            assertTrue(zeros.torn(), "cut at " + cut);
            assertEquals(2, zeros.lastIndex());
            assertTrue(new LogSegmentFile(Arrays.copyOf(whole, cut)).torn(), "cut at " + cut);
        }
    }

    @Test
    void aWholeFileIsNotTorn() throws IOException {
        byte[] whole = entries(3);
        assertFalse(new LogSegmentFile(whole).torn());
        assertFalse(new LogSegmentFile(Arrays.copyOf(whole, 4_000)).torn());
        assertEquals(3, new LogSegmentFile(whole).lastIndex());
    }

    @Test
    void noFlippedBitOfAWholeEntryPassesForATornEnd() throws IOException {
        byte[] whole = Arrays.copyOf(entries(3), 4_000);
        int end = entries(3).length;
        for (int position = 8; position < end; position++) {
            for (int bit = 0; bit < 8; bit++) {
                byte[] damaged = whole.clone();
                damaged[position] ^= (byte) (1 << bit);
                assertFalse(
                        new LogSegmentFile(damaged).torn(), "bit " + bit + " of byte " + position);
            }
        }
    }

    @Test
    void anEntryIsReadBackOnlyIfItMatchesItsChecksum() throws IOException {
        byte[] whole = entries(1);
        LogEntryProto entry = new LogSegmentFile(whole).entries().getFirst();
        var bytes = new byte[LogSegmentFile.sizeOf(entry)];

        LogSegmentFile.encode(entry, bytes);

        assertArrayEquals(Arrays.copyOfRange(whole, 8, whole.length), bytes);
        assertEquals(entry, LogSegmentFile.decode(bytes));
        bytes[20] ^= 1;
        assertThrows(IOException.class, () -> LogSegmentFile.decode(bytes));
    }

    private static byte[] entries(int count) throws IOException {
        return entries(1, count, i -> new byte[180 + i]);
    }

    static byte[] entries(int first, int last, IntFunction<byte[]> data) throws IOException {
        var out = new ByteArrayOutputStream();
        out.writeBytes("RaftLog1".getBytes(StandardCharsets.US_ASCII));
        for (int i = first; i <= last; i++) {
            var entry = new ByteArrayOutputStream();
            LogEntryProto.newBuilder()
                    .setTerm(1)
                    .setIndex(i)
                    .setStateMachineLogEntry(
                            org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto.newBuilder()
                                    .setLogData(
                                            org.apache.ratis.thirdparty.com.google.protobuf
                                                    .ByteString.copyFrom(data.apply(i))))
                    .build()
                    .writeDelimitedTo(entry);
            var crc = new CRC32C();
            crc.update(entry.toByteArray());
            out.writeBytes(entry.toByteArray());
            out.writeBytes(ByteBuffer.allocate(4).putInt((int) crc.getValue()).array());
        }
        return out.toByteArray();
    }

    /** Where the last entry of a whole file begins. */
    public static int startOfLast(byte[] bytes) {
        int position = 8;
        while (true) {
            int size = 0;
            int length = 0;
            do {
                size |= (bytes[position + length] & 0x7f) << (7 * length);
            } while (bytes[position + length++] < 0);
            int next = position + length + size + 4;
            if (next >= bytes.length || bytes[next] == 0) {
                return position;
            }
            position = next;
        }
    }
}
