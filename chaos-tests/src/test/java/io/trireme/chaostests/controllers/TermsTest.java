package io.trireme.chaostests.controllers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;

final class TermsTest {
    private static final String LEASE = "kube-system/controllers";

    /** Terms from revision 2 on, and from revision 4 on; nobody leads from 3 to 4. */
    private final Terms terms =
            new StoredObjects().leader("one").leader("").leader("two").history().terms();

    private static FencedWrite write(long token, long revision) {
        return new FencedWrite(LEASE, token, revision, "/registry/core/pods/shop/a");
    }

    @Test
    void holdersAreKnownAndTermsCounted() {
        assertEquals(Optional.of("two"), terms.holder(LEASE));
        assertEquals(2, terms.count(LEASE));
        assertEquals(Optional.empty(), terms.holder("kube-system/other"));
    }

    @Test
    void writesWithinTheirTermsAreRight() {
        assertEquals(List.of(), terms.violations(List.of(write(4, 5), write(4, 99))));
    }

    @Test
    void writeOfADeposedLeaderIsWrong() {
        assertEquals(
                List.of(
                        "/registry/core/pods/shop/a was written at 5 by the leader of 2, whose term"
                                + " ended at 3"),
                terms.violations(List.of(write(2, 5))));
    }

    @Test
    void writesAreReadFromTheLog() {
        String line =
                "2026-12-19T21:00:00.000Z DEBUG [request-7] i.t.a.r.ObjectStorage a leader wrote"
                        + " lease=\"kube-system/controllers\" token=\"2\" revision=\"5\""
                        + " key=\"/registry/core/pods/shop/a\"";

        assertEquals(Optional.of(write(2, 5)), FencedWrite.parse(line));
        assertEquals(Optional.empty(), FencedWrite.parse("something else"));
    }
}
