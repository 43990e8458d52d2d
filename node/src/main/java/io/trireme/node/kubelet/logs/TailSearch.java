package io.trireme.node.kubelet.logs;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Set;

/** A backward search for the position at which the last lines of a log begin. */
final class TailSearch {
    private static final int BLOCK_BYTES = 16 * 1024;

    private TailSearch() {}

    /** The offset of a record, or the end of the last complete record if no line is wanted. */
    static long findStart(FileChannel file, long size, long lines, Set<LogStream> streams)
            throws IOException {
        // Blocks overlap, so that a header that begins in one is whole in it.
        var block = ByteBuffer.allocate(1 + BLOCK_BYTES + RecordHeader.BYTES_MAX);
        long recordEnd = -1;
        long linesSeen = 0;
        long start = size;
        while (start >= 0) {
            long blockStart = Math.max(0, start - BLOCK_BYTES);
            fill(block, file, blockStart);
            byte[] bytes = block.array();
            for (; start > blockStart || start == 0; start--) {
                int at = (int) (start - blockStart);
                if (start > 0 && bytes[at - 1] != '\n') {
                    continue;
                }
                var header =
                        RecordHeader.parse(bytes, at, block.position())
                                .filter(parsed -> streams.contains(parsed.stream()));
                // Partial records at the very end are a line that is not finished yet.
                boolean endsLine =
                        header.isPresent() && (!header.get().partial() || linesSeen == 0);
                if (recordEnd >= 0 && endsLine && ++linesSeen > lines) {
                    return recordEnd;
                }
                recordEnd = start;
            }
        }
        return 0;
    }

    private static void fill(ByteBuffer block, FileChannel file, long position) throws IOException {
        block.clear();
        int read = 0;
        while (read >= 0 && block.hasRemaining()) {
            read = file.read(block, position + block.position());
        }
    }
}
