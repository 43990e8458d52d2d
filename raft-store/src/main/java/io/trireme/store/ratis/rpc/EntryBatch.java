package io.trireme.store.ratis.rpc;

import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.util.function.CheckedFunction;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Entries that go to a follower in one message.
 *
 * <p>Ratis would gather them in a buffer of the appender, which a read that fails leaves unusable;
 * and a read fails whenever the log is purged under a follower that catches up.
 */
final class EntryBatch {
    /** A follower flushes them together, and answers then. */
    static final int ENTRIES_MAX = 64;

    private EntryBatch() {}

    /**
     * As many entries from an index on as fit, and at least one.
     *
     * @param log gives the entry of an index, or null if it has none
     * @throws IOException if the first is not there
     */
    static List<LogEntryProto> read(
            CheckedFunction<Long, LogEntryProto, IOException> log, long first, int bytesMax)
            throws IOException {
        List<LogEntryProto> entries = new ArrayList<>();
        long bytes = 0;
        LogEntryProto entry;
        while (entries.size() < ENTRIES_MAX
                && (entry = log.apply(first + entries.size())) != null) {
            bytes += entry.getSerializedSize();
            if (bytes > bytesMax && !entries.isEmpty()) {
                break;
            }
            entries.add(entry);
        }
        if (entries.isEmpty()) {
            throw new IOException("the log has no entry " + first);
        }
        return entries;
    }
}
