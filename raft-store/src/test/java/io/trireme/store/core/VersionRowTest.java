package io.trireme.store.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trireme.store.Bytes;
import io.trireme.store.ClusterVersion;
import io.trireme.store.memory.InMemoryRows;

import org.junit.jupiter.api.Test;

import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

class VersionRowTest {
    private static final ClusterVersion SECOND = new ClusterVersion(2);

    /** Fixtures: these bytes are in the logs and rows of running clusters. */
    private static final Bytes ENTRY =
            hex("01 00000000000000000000000000000007 0000000000000001 01 10 0000000000000002");

    private static final Bytes REPLY = hex("01 01 01 0c 0000000000000002");
    private static final Bytes ROW = hex("00000002");

    private final InMemoryRows rows = new InMemoryRows();

    @Test
    void theStoredFormsNeverChange() {
        assertEquals(ENTRY, EntryCodec.encode(raise(1, SECOND)));
        EntryReply reply = apply(EntryCodec.decodeEntry(ENTRY));
        assertEquals(REPLY, EntryCodec.encode(reply));
        assertEquals(reply, EntryCodec.decodeReply(REPLY));
        try (RowView view = rows.view()) {
            assertEquals(Optional.of(ROW), view.find(Bytes.utf8("v")));
        }
    }

    @Test
    void theVersionNeverDecreases() {
        apply(raise(1, SECOND));
        assertEquals(
                new EntryReply.Applied(List.of(new CommandOutcome.VersionRaised(SECOND))),
                apply(raise(2, ClusterVersion.INITIAL)));
    }

    @Test
    void anUnsupportedVersionIsAFault() {
        var next = new ClusterVersion(ClusterVersion.CURRENT.value() + 1);
        assertThrows(Invariant.BrokenInvariantException.class, () -> apply(raise(1, next)));
    }

    private EntryReply apply(Entry entry) {
        StateTransition.Result result;
        try (RowView view = rows.view()) {
            result = StateTransition.apply(entry, view);
        }
        rows.write(result.changes());
        return result.reply();
    }

    private static Entry raise(long sequence, ClusterVersion version) {
        return new Entry(new UUID(0, 7), sequence, List.of(new Command.RaiseVersion(version)));
    }

    private static Bytes hex(String text) {
        return Bytes.wrap(HexFormat.of().parseHex(text.replace(" ", "")));
    }
}
