package io.trireme.store.core;

import io.trireme.store.Bytes;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Optional;
import java.util.UUID;

/**
 * The replies that may be asked for again, as part of the state.
 *
 * <p>A session keeps the last {@link #WINDOW} replies of a client; a client has fewer entries in
 * flight than that. There are at most {@link #CLIENTS_MAX} sessions; the one that was used longest
 * ago goes first. A client that is not known begins at the start of its sequence; with a later
 * number its session was forgotten, and the entry is refused, since it may have been applied.
 *
 * <p>Of a client's large replies the newest are kept, up to {@link #LARGE_BYTES_MAX}. Who asks for
 * another again hears that it was applied, and no more.
 */
final class Sessions {
    static final int CLIENTS_MAX = 256;

    /** A reply of more bytes is large. */
    static final int LARGE_BYTES = 1 << 20;

    static final long LARGE_BYTES_MAX = 32L << 20;
    private static final int WINDOW = Entry.SEQUENCE_WINDOW;

    private final PendingRows rows;
    private final long entry;

    /**
     * @param entry the number of the entry that is being applied: the time of use of a session
     */
    Sessions(PendingRows rows, long entry) {
        this.rows = rows;
        this.entry = entry;
    }

    sealed interface Lookup {}

    record Known(Bytes reply) implements Lookup {}

    record Expired() implements Lookup {}

    record Fresh() implements Lookup {}

    private record Session(long sequenceMax, long usedAt) {
        static Session decode(Bytes value) {
            ByteBuffer in = ByteBuffer.wrap(value.array());
            return new Session(in.getLong(), in.getLong());
        }

        Bytes encode() {
            return Bytes.wrap(
                    ByteBuffer.allocate(2 * Long.BYTES)
                            .putLong(sequenceMax)
                            .putLong(usedAt)
                            .array());
        }
    }

    Lookup look(UUID client, long sequence) {
        Optional<Session> session = rows.find(RowKeys.session(client)).map(Session::decode);
        long sequenceMax = session.map(Session::sequenceMax).orElse(0L);
        if (sequence <= sequenceMax - WINDOW || (session.isEmpty() && sequence > WINDOW)) {
            return new Expired();
        }
        if (sequence > sequenceMax) {
            return new Fresh();
        }
        return rows.find(RowKeys.reply(client, sequence))
                .<Lookup>map(Known::new)
                .orElse(new Fresh());
    }

    void remember(UUID client, long sequence, Bytes reply) {
        Optional<Session> session = rows.find(RowKeys.session(client)).map(Session::decode);
        if (session.isEmpty()) {
            makeRoom();
        }
        long before = session.map(Session::sequenceMax).orElse(0L);
        long after = Math.max(before, sequence);
        // The numbers may come with gaps, so all that leave the window are dropped.
        for (long old = Math.max(1, before - WINDOW + 1); old <= after - WINDOW; old++) {
            rows.delete(RowKeys.reply(client, old));
        }
        if (reply.sizeBytes() > LARGE_BYTES) {
            dropLarge(client, after, LARGE_BYTES_MAX - reply.sizeBytes());
        }
        rows.put(RowKeys.reply(client, sequence), reply);
        rows.put(RowKeys.session(client), new Session(after, entry).encode());
    }

    /** Keeps so many bytes of a client's large replies. */
    private void dropLarge(UUID client, long sequenceMax, long bytesMax) {
        long left = bytesMax;
        for (long old = sequenceMax; old > Math.max(0, sequenceMax - WINDOW); old--) {
            Bytes row = RowKeys.reply(client, old);
            Optional<Bytes> large = rows.find(row).filter(reply -> reply.sizeBytes() > LARGE_BYTES);
            if (large.isPresent()) {
                left -= large.get().sizeBytes();
                if (left < 0) {
                    rows.put(row, withoutAnswers(large.get()));
                }
            }
        }
    }

    private static Bytes withoutAnswers(Bytes reply) {
        return switch (EntryCodec.decodeReply(reply)) {
            case EntryReply.Applied(var outcomes) ->
                    EntryCodec.encode(
                            new EntryReply.Applied(
                                    Collections.nCopies(
                                            outcomes.size(), new CommandOutcome.Unanswered())));
            case EntryReply.Expired _ -> reply;
        };
    }

    private void makeRoom() {
        int count = 0;
        Bytes oldest = null;
        long oldestUse = Long.MAX_VALUE;
        try (RowCursor cursor = rows.scan(RowKeys.SESSIONS, RowKeys.SESSIONS.prefixEnd())) {
            while (cursor.next()) {
                count++;
                long use = Session.decode(cursor.value()).usedAt();
                if (use < oldestUse) {
                    oldestUse = use;
                    oldest = cursor.row();
                }
            }
        }
        if (count >= CLIENTS_MAX) {
            forget(oldest);
        }
    }

    private void forget(Bytes sessionRow) {
        Session session = Session.decode(rows.find(sessionRow).orElseThrow());
        UUID client = RowKeys.sessionClient(sessionRow);
        long first = Math.max(1, session.sequenceMax() - WINDOW + 1);
        for (long sequence = first; sequence <= session.sequenceMax(); sequence++) {
            rows.delete(RowKeys.reply(client, sequence));
        }
        rows.delete(sessionRow);
    }
}
