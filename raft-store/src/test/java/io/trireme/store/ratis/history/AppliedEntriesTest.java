package io.trireme.store.ratis.history;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Optional;

class AppliedEntriesTest {
    /** The member has applied entry 100 of term 5, and its log has that term from entry 50. */
    @ParameterizedTest
    @CsvSource({
        "5, 100, false",
        "6, 100, true",
        "4, 100, true",
        "6, 101, false",
        "4, 101, true",
        "5, 60, false",
        "4, 60, true",
        "4, 10, false",
        "6, 10, true"
    })
    void entryConflictsIfNoLogCanHoldItAndTheAppliedOnes(long term, long index, boolean conflicts) {
        assertEquals(
                conflicts,
                AppliedEntries.conflicts(
                        TermIndex.valueOf(term, index),
                        TermIndex.valueOf(5, 100),
                        at -> Optional.of(TermIndex.valueOf(5, at)).filter(_ -> at >= 50)));
    }
}
