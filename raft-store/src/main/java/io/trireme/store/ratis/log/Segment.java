package io.trireme.store.ratis.log;

import java.util.Optional;

/**
 * One file of a running log. {@link StoreLog} plans what it holds, under its monitor. {@link
 * LogWriter} follows that plan on the disk, and owns the name and the file.
 */
final class Segment {
    final long start;

    /** The index of the last entry that is planned, and the offset behind it. */
    long last;

    int sizeBytes = LogSegmentFile.HEADER.length;

    /** Whether no more entries are planned. */
    boolean closed;

    SegmentName name;
    volatile LogDisk.File file;

    Segment(long start) {
        this.start = start;
        this.last = start - 1;
        this.name = new SegmentName(start, Optional.empty());
    }
}
