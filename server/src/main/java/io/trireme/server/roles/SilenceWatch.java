package io.trireme.server.roles;

import static java.util.Objects.requireNonNull;

import io.trireme.store.Members;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Pings another server's store member for a {@link SilenceDetector}. Raft's heartbeats cannot serve
 * instead: followers do not hear each other, and a new Raft leader knows nothing of the time before
 * its election.
 */
final class SilenceWatch {
    private final String self;
    private final Duration leaseDuration;
    private final Supplier<List<Members.Member>> members;
    private final Function<String, CompletableFuture<Void>> ping;

    /**
     * @param ping completes when the named member responds, and must not block
     */
    SilenceWatch(
            String self,
            Duration leaseDuration,
            Supplier<List<Members.Member>> members,
            Function<String, CompletableFuture<Void>> ping) {
        this.self = requireNonNull(self, "self");
        this.leaseDuration = requireNonNull(leaseDuration, "leaseDuration");
        this.members = requireNonNull(members, "members");
        this.ping = requireNonNull(ping, "ping");
    }

    /** Blocks until the server has responded and then gone silent. */
    void await(String server) throws InterruptedException {
        var detector = new SilenceDetector(leaseDuration);
        Set<String> responses = ConcurrentHashMap.newKeySet();
        while (true) {
            List<String> voters = detector.needsQuorum() ? voters() : List.of();
            ping(server, responses);
            for (String voter : voters) {
                if (!voter.equals(self) && !voter.equals(server)) {
                    ping(voter, responses);
                }
            }
            Thread.sleep(SilenceDetector.ROUND);
            Set<String> responded = Set.copyOf(responses);
            responses.removeAll(responded);
            long reached =
                    voters.stream()
                            .filter(voter -> voter.equals(self) || responded.contains(voter))
                            .count();
            if (detector.endRound(responded.contains(server), reached > voters.size() / 2)) {
                return;
            }
        }
    }

    /** A ping that fails, for whatever reason, is one without a response. */
    private void ping(String member, Set<String> responses) {
        var _ = ping.apply(member).thenRun(() -> responses.add(member));
    }

    private List<String> voters() {
        return members.get().stream()
                .filter(member -> !member.learner())
                .map(Members.Member::id)
                .toList();
    }
}
