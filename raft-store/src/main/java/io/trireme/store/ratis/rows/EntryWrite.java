package io.trireme.store.ratis.rows;

import io.trireme.store.core.Entry;
import io.trireme.store.core.EntryBounds;
import io.trireme.store.core.EntryCodec;
import io.trireme.store.core.HistoryMarks;
import io.trireme.store.core.PendingRows;
import io.trireme.store.core.RowView;
import io.trireme.store.core.StateTransition;

import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;

import java.util.List;

/**
 * One entry of the log on its way into a member's rows: at once, or in parts where that would take
 * too much memory. Readers see all of it or nothing, and so does who starts after a crash. Belongs
 * to the thread that applies entries.
 */
public final class EntryWrite implements StateTransition.Parts, AutoCloseable {
    private final RocksRows rows;
    private RowView view;
    private boolean inParts;
    private boolean finished;

    public EntryWrite(RocksRows rows) {
        this.rows = rows;
        this.view = rows.view();
    }

    /** What stands together in an entry of the log. */
    public static List<Entry> decode(StateMachineLogEntryProto logged) {
        return EntryCodec.decodeEntries(logged.getLogData().asReadOnlyByteBuffer());
    }

    /** Applies an entry of the log to the rows of a member that does not run. */
    public static void replay(RocksRows rows, LogEntryProto logged) {
        try (var write = new EntryWrite(rows)) {
            PendingRows changes = write.noChanges();
            if (logged.hasStateMachineLogEntry()) {
                StateMachineLogEntryProto content = logged.getStateMachineLogEntry();
                StateTransition.Result result = write.apply(decode(content));
                HistoryMarks.record(
                        result, logged.getTerm(), content.getLogData().asReadOnlyByteBuffer());
                changes = result.changes();
            }
            changes.put(Applied.ROW, Applied.encode(TermIndex.valueOf(logged)));
            write.finish(changes);
        }
    }

    /** Finds out what entries change, and writes of it what is too much to be held. */
    public StateTransition.Result apply(List<Entry> entries) {
        return StateTransition.apply(entries, view, EntryBounds.DEFAULT, this);
    }

    /** For an entry that does nothing to the state. */
    public PendingRows noChanges() {
        return new PendingRows(view);
    }

    @Override
    public RowView write(PendingRows part) {
        if (!inParts) {
            rows.beginParts();
            inParts = true;
        }
        RowView written = rows.writePart(part);
        view.close();
        view = written;
        return written;
    }

    public boolean isInParts() {
        return inParts;
    }

    /** Writes the changes that come last, by which the entry takes effect. */
    public void finish(PendingRows last) {
        if (inParts) {
            rows.endParts(last);
        } else {
            rows.write(last);
        }
        finished = true;
    }

    /** Without {@link #finish}, rows of which parts were written are of no use any more. */
    @Override
    public void close() {
        if (inParts && !finished) {
            rows.giveUpParts();
        }
        view.close();
    }
}
