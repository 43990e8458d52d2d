package io.trireme.chaos.life.check;

import io.trireme.chaos.life.check.Observation.FencedWrites;
import io.trireme.chaos.life.check.Observation.Leader;
import io.trireme.chaos.life.check.Observation.PossibleLoss;
import io.trireme.chaos.life.check.Observation.Reverted;
import io.trireme.chaos.life.check.Observation.ServerStates;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** The checks that a cluster acts as one. */
final class SplitBrainChecks {
    private SplitBrainChecks() {}

    static Stream<String> violations(Observations seen) {
        return Stream.of(
                        seen.findLast(ServerStates.class).stream()
                                .flatMap(SplitBrainChecks::differences),
                        doubleLeaders(seen),
                        seen.all(FencedWrites.class)
                                .flatMap(writes -> findOverlap(writes).stream()))
                .flatMap(Function.identity());
    }

    private static Stream<String> differences(ServerStates states) {
        var servers = new TreeMap<>(states.byServer());
        if (servers.isEmpty()) {
            return Stream.of("no server is ready");
        }
        var first = servers.pollFirstEntry();
        return servers.entrySet().stream()
                .flatMap(other ->
                        Difference.find(first.getValue(), other.getValue())
                                .map(difference ->
                                        "compared with %s, %s %s"
                                                .formatted(
                                                        first.getKey(), other.getKey(), difference))
                                .stream());
    }

    private static Stream<String> doubleLeaders(Observations seen) {
        var holders = new HashMap<String, Leader>();
        var violations = new ArrayList<String>();
        for (Leader leader : seen.all(Leader.class).toList()) {
            String term = "the " + leader.role() + " in term " + leader.term();
            Leader earlier = holders.put(term, leader);
            if (earlier != null
                    && !earlier.server().equals(leader.server())
                    && !abandonedBetween(seen, earlier, leader)
                    && !revertedBetween(seen, earlier, leader)) {
                violations.add(earlier.server() + " and " + leader.server() + " both led " + term);
            }
        }
        return violations.stream();
    }

    /** A new history counts its terms again. */
    private static boolean abandonedBetween(Observations seen, Leader earlier, Leader later) {
        return seen.all(PossibleLoss.class)
                .anyMatch(loss ->
                        earlier.at().compareTo(loss.until()) <= 0
                                && later.at().compareTo(loss.from()) >= 0);
    }

    /** A reverted Raft leader has forgotten its own vote, and may give it to another server. */
    private static boolean revertedBetween(Observations seen, Leader earlier, Leader later) {
        return earlier.role().equals("store")
                && seen.all(Reverted.class)
                        .anyMatch(revert ->
                                revert.server().equals(earlier.server())
                                        && earlier.at().compareTo(revert.at()) <= 0
                                        && later.at().compareTo(revert.at()) >= 0);
    }

    private static Optional<String> findOverlap(FencedWrites writes) {
        var copies = new LinkedHashSet<String>();
        for (String copy : writes.copies()) {
            if (!copies.add(copy) && !copies.getLast().equals(copy)) {
                return Optional.of(
                        "copy %s of %s wrote after its replacement %s"
                                .formatted(copy, writes.pod(), copies.getLast()));
            }
        }
        return Optional.empty();
    }
}
