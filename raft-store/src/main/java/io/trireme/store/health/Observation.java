package io.trireme.store.health;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A member's own state at one moment.
 *
 * @param members voters and learners
 * @param follows whether it is a follower or learner that currently gets heartbeats
 * @param delays the signals that the model cannot derive: those of the disk and the threads
 */
public record Observation(
        Set<String> members,
        Set<String> voters,
        Optional<String> leader,
        boolean follows,
        long synced,
        long committed,
        long applied,
        Map<Signal, Long> delays) {

    int quorum() {
        return voters.size() / 2 + 1;
    }
}
