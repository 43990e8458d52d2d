package io.trireme.store.ratis;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.store.ratis.config.StoreLimits;
import io.trireme.store.ratis.leader.LeaderHistory;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;

final class LeaderHistoryIT {
    @TempDir Path directory;

    @Test
    void successorKnowsThatLeadershipWasTransferred() {
        try (var group = new TestGroup(directory, StoreLimits.DEFAULT, 2).openAll()) {
            // A busy machine may hold an election of its own in between.
            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> {
                        String leader = group.awaitLeader();
                        String successor = group.follower();
                        LeaderHistory history = group.store(successor).leaderHistory();

                        var _ = group.store(leader).moveLeadership(successor);

                        assertTrue(history.findContactAge().isPresent());
                        assertEquals(
                                leader + " TRANSFER",
                                history.findEnding()
                                        .map(end -> end.leader() + " " + end.cause())
                                        .orElse(""));
                    });
        }
    }
}
