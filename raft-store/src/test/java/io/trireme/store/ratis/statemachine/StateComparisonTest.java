package io.trireme.store.ratis.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trireme.store.Revision;
import io.trireme.store.core.Command;
import io.trireme.store.core.Entry;
import io.trireme.store.core.StateHead;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.files.MemberDiffersException;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

class StateComparisonTest {
    private final Map<String, Boolean> differing = new TreeMap<>();
    private StateComparison comparison;

    @BeforeEach
    void reachEntry512WithHash7(@TempDir Path root) {
        var config = LoneState.config(root);
        comparison = new StateComparison(config, DataFolder.open(config), differing::put);
        comparison.judgeBy(() -> Set.of("n1", "n2", "n3"));
        comparison.applied(
                new StateHead(
                        Revision.INITIAL, Revision.ZERO, 512, 7, 0, StateHead.START.written()),
                1);
    }

    private void report(String member, long entries, long hash) {
        comparison.compare(
                List.of(
                        new Entry(
                                new UUID(0, 1),
                                1000,
                                List.of(new Command.Attest(member, entries, hash)))));
    }

    @Test
    void majorityStopsAMemberWhoseStateHasNoReportsAndAnotherCount() {
        report("n2", 514, 8);

        assertThrows(MemberDiffersException.class, () -> report("n3", 514, 8));
    }

    @Test
    void peerDiffersOnlyOnceAMajorityAgreesWithThisMember() {
        report("n1", 512, 7);
        report("n3", 512, 8);
        assertEquals(Map.of(), differing);

        report("n2", 512, 7);
        assertEquals(Map.of("n2", false, "n3", true), differing);
    }
}
