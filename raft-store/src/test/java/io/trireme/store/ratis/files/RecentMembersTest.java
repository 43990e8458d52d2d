package io.trireme.store.ratis.files;

import static io.trireme.store.ratis.files.StoredPeers.CHANGE_STEP;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.store.Members.Member;

import org.apache.ratis.protocol.RaftPeer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

class RecentMembersTest {
    private static final Member KEPT = new Member("kept", "10.0.0.2:2380", Optional.empty(), false);
    private static final Member GONE =
            new Member("gone", "[fd00::3]:2380", Optional.empty(), false);

    @TempDir private Path folder;

    @BeforeEach
    void recordBoth() throws IOException {
        Files.createFile(folder.resolve("member"));
        record(peers(3, KEPT, GONE));
    }

    @Test
    void memberThatARepairRemovedIsKeptUntilAnOperatorChangesTheMembers() throws IOException {
        List<RaftPeer> repairing = peers(3 + CHANGE_STEP, KEPT);
        assertEquals(List.of(GONE), removedByRepair(repairing));

        record(repairing);
        record(List.of());

        assertEquals(List.of(GONE), removedByRepair(repairing));
        assertEquals(List.of(), removedByRepair(peers(3 + 2 * CHANGE_STEP, KEPT, GONE)));
        assertEquals(List.of(), removedByRepair(peers(4 + CHANGE_STEP, KEPT)));
    }

    @Test
    void memberThatAnOperatorRemovedDoesNotCount() throws IOException {
        // During the change, Ratis lists the leaving member as the old configuration has it.
        record(List.of(StoredPeers.peer(KEPT, 4), StoredPeers.peer(GONE, 3)));

        assertEquals(List.of(), removedByRepair(peers(4, KEPT)));
        assertEquals(List.of(), removedByRepair(peers(4 + CHANGE_STEP, KEPT)));
    }

    @Test
    void damagedLinesAreIgnored() throws IOException {
        Files.writeString(
                folder.resolve("recent-members"),
                "\0\0é\ngone [fd00::3]:2380 3\nlong 10.0.0.4:2380 99999999999\ntorn 10.0.0");

        assertEquals(List.of(GONE), removedByRepair(peers(3 + CHANGE_STEP, KEPT)));
    }

    private void record(List<RaftPeer> peers) throws IOException {
        new RecentMembers(folder).record(DataFolder.existing(folder), peers);
    }

    private List<Member> removedByRepair(List<RaftPeer> peers) {
        return new RecentMembers(folder).removedByRepair(peers);
    }

    private static List<RaftPeer> peers(int changes, Member... members) {
        return Stream.of(members).map(member -> StoredPeers.peer(member, changes)).toList();
    }
}
