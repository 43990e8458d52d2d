package io.trireme.server.roles;

import static java.util.Objects.requireNonNull;

import io.trireme.store.Members;
import io.trireme.store.watch.HealthFeed;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Feeds a {@link SilenceDetector} with the responses to the health probes. Raft's heartbeats cannot
 * serve instead: followers do not hear each other, and a new Raft leader knows nothing of the time
 * before its election.
 */
final class SilenceWatch {
    private final String self;
    private final Duration leaseDuration;
    private final Supplier<List<Members.Member>> members;
    private final HealthFeed probes;

    SilenceWatch(
            String self,
            Duration leaseDuration,
            Supplier<List<Members.Member>> members,
            HealthFeed probes) {
        this.self = requireNonNull(self, "self");
        this.leaseDuration = requireNonNull(leaseDuration, "leaseDuration");
        this.members = requireNonNull(members, "members");
        this.probes = requireNonNull(probes, "probes");
    }

    /** Blocks until the server has responded and then gone silent. */
    void await(String server) throws InterruptedException {
        var detector = new SilenceDetector(leaseDuration);
        while (true) {
            var before = new HashMap<>(Map.of(server, probes.responses(server)));
            List<String> voters = detector.needsQuorum() ? voters() : List.of();
            voters.forEach(voter -> before.putIfAbsent(voter, probes.responses(voter)));
            Thread.sleep(SilenceDetector.ROUND);
            Predicate<String> responded = member -> probes.responses(member) > before.get(member);
            long reached = voters.stream().filter(responded.or(self::equals)).count();
            if (detector.endRound(responded.test(server), reached > voters.size() / 2)) {
                return;
            }
        }
    }

    private List<String> voters() {
        return members.get().stream()
                .filter(member -> !member.learner())
                .map(Members.Member::id)
                .toList();
    }
}
