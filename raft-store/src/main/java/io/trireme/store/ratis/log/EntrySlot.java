package io.trireme.store.ratis.log;

import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.LogEntryHeader;

import java.io.IOException;

/** The place of an entry in its segment, and the entry itself while it is recent. */
final class EntrySlot {
    final LogEntryHeader header;
    final Segment segment;
    final int offset;
    final int sizeBytes;

    /** Null once the entry is read from the disk. */
    private volatile LogEntryProto recent;

    /** Takes the next place in a segment. */
    EntrySlot(Segment segment, LogEntryProto entry, int sizeBytes) {
        this.header = LogEntryHeader.valueOf(entry);
        this.segment = segment;
        this.offset = segment.sizeBytes;
        this.sizeBytes = sizeBytes;
        this.recent = entry;
        segment.sizeBytes += sizeBytes;
        segment.last = entry.getIndex();
    }

    /** Frees the memory of an entry that is written. */
    void evict() {
        recent = null;
    }

    LogEntryProto entry() throws IOException {
        LogEntryProto entry = recent;
        return entry != null ? entry : LogSegmentFile.decode(segment.file.read(offset, sizeBytes));
    }
}
