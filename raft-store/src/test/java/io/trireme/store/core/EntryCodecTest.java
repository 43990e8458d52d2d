package io.trireme.store.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.store.Bytes;
import io.trireme.store.Transaction;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Arrays;
import java.util.Collections;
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
}
