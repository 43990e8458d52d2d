package io.trireme.store.ratis.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.List;

class EntryBatchTest {
    /** A log of the entries 10 to 99, of two bytes each. */
    private static List<Long> read(long first, int bytesMax) throws IOException {
        return EntryBatch.read(
                        index ->
                                index < 10 || index > 99
                                        ? null
                                        : LogEntryProto.newBuilder().setIndex(index).build(),
                        first,
                        bytesMax)
                .stream()
                .map(LogEntryProto::getIndex)
                .toList();
    }

    @Test
    void aBatchEndsWithTheLogOrAtItsLimits() throws IOException {
        assertEquals(List.of(98L, 99L), read(98, 1_000));
        assertEquals(List.of(10L, 11L, 12L), read(10, 7));
        assertEquals(EntryBatch.ENTRIES_MAX, read(10, 1_000).size());
    }

    @Test
    void anEntryAboveTheLimitGoesAlone() throws IOException {
        assertEquals(List.of(10L), read(10, 1));
    }

    @Test
    void whatWasPurgedIsNotPassedOver() {
        assertThrows(IOException.class, () -> read(9, 1_000));
    }
}
