package io.trireme.store.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.store.Bytes;
import io.trireme.store.Operation;
import io.trireme.store.Transaction;
import io.trireme.store.auth.Caller;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;

final class EntryCodecTest {
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 300})
    void theStartOfAnEntryHasItsNumberOfCommands(int count) {
        Command put = new Command.Commit(Transaction.put(Bytes.utf8("key"), Bytes.utf8("value")));
        byte[] entry =
                EntryCodec.encode(new Entry(new UUID(-1, -1), 7, Collections.nCopies(count, put)))
                        .array();

        var start = Bytes.wrap(Arrays.copyOf(entry, EntryCodec.ENTRY_OVERHEAD_BYTES));

        assertEquals(count, EntryCodec.commandCount(start));
    }

    private static String rejection(String command) {
        var entry = Bytes.wrap(HexFormat.of().parseHex("01" + "00".repeat(24) + "01" + command));
        return assertThrows(
                        Invariant.BrokenInvariantException.class,
                        () -> EntryCodec.decodeEntry(entry))
                .getMessage();
    }

    @ParameterizedTest
    @CsvSource({"01,000105", "'',0f01", "'',0d0100"})
    void endlessNestingIsRejected(String start, String level) {
        assertEquals("the bytes are nested too deeply", rejection(start + level.repeat(100_000)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"02ffffffffffffffff", "107fffffffffffffff"})
    void revisionOrVersionOutOfRangeIsRejected(String command) {
        assertTrue(rejection(command).startsWith("the bytes hold an invalid value: "));
    }

    @Test
    void deepestTransactionsAreRead() {
        var transaction = Transaction.put(Bytes.utf8("key"), Bytes.EMPTY);
        for (int depth = 1; depth < Transaction.DEPTH_MAX; depth++) {
            transaction =
                    new Transaction(
                            List.of(), List.of(new Operation.Nested(transaction)), List.of());
        }
        Command command =
                new Command.Guarded(new Caller.Operator(), new Command.Commit(transaction));
        var entry = new Entry(new UUID(1, 2), 3, Collections.nCopies(100, command));

        assertEquals(entry, EntryCodec.decodeEntry(EntryCodec.encode(entry)));
    }

    @Test
    void entriesAreDecodedFromTheMiddleOfAReadOnlyBuffer() {
        var entry =
                new Entry(
                        new UUID(1, -2),
                        3,
                        List.of(
                                new Command.Commit(
                                        Transaction.put(Bytes.utf8("key"), Bytes.utf8("value")))));
        for (int count = 1; count <= 3; count++) {
            ByteBuffer written =
                    EntryCodec.group(Collections.nCopies(count, EntryCodec.encodeToBuffer(entry)));
            var group = new byte[written.remaining()];
            written.get(group);
            var buffer =
                    ByteBuffer.allocate(group.length + 9)
                            .put(4, group)
                            .asReadOnlyBuffer()
                            .position(4)
                            .limit(4 + group.length);
            assertEquals(Collections.nCopies(count, entry), EntryCodec.decodeEntries(buffer));
            assertEquals(4, buffer.position());
            buffer.limit(buffer.limit() - 1);
            assertThrows(
                    Invariant.BrokenInvariantException.class,
                    () -> EntryCodec.decodeEntries(buffer));
        }
    }
}
