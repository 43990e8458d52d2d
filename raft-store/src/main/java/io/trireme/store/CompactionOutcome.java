package io.trireme.store;

/** The result of a compaction. */
public sealed interface CompactionOutcome {
    record Done(Revision floor) implements CompactionOutcome {}

    /** The store is already compacted to this revision or a later one. */
    record AlreadyCompacted(Revision floor) implements CompactionOutcome {}

    record Future(Revision current) implements CompactionOutcome {}
}
