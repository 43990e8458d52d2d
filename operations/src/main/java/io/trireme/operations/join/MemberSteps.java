package io.trireme.operations.join;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.config.HostPort;
import io.trireme.config.ServerConfig;
import io.trireme.store.Members;
import io.trireme.store.MembershipOutcome;
import io.trireme.store.Store;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The membership changes of a join or leave. Each succeeds if it is already done, and fails with
 * 503 if it may succeed later. They run one at a time, so the removal after a failed join cannot
 * overtake that join's promotion.
 */
final class MemberSteps {
    private static final long TURN_SECONDS = 5;

    private final ServerConfig config;
    private final Store store;
    private final Members members;
    private final Semaphore turn = new Semaphore(1, true);

    MemberSteps(ServerConfig config, Store store) {
        this.config = config;
        this.store = store;
        this.members = store.members();
    }

    Map<String, String> add(JoinApi.Member member) throws IOException, InterruptedException {
        PeerMarker.write(config);
        return run(
                member,
                () ->
                        find(member).isPresent()
                                ? Optional.empty()
                                : Optional.of(
                                        members.add(
                                                new Members.Candidate(
                                                        Optional.of(member.name()),
                                                        member.address(),
                                                        true))));
    }

    Map<String, String> promote(JoinApi.Member member) throws InterruptedException {
        return run(
                member,
                () ->
                        Optional.of(members.promote(member.name()))
                                .filter(outcome ->
                                        !isRefused(
                                                outcome, MembershipOutcome.Refusal.NOT_A_LEARNER)));
    }

    Map<String, String> remove(JoinApi.Member member) throws InterruptedException {
        return run(
                member,
                () -> {
                    // The loser of two joins under one name must not remove the winner.
                    boolean namesake =
                            find(member).isEmpty()
                                    && members.all().stream()
                                            .anyMatch(one -> one.id().equals(member.name()));
                    return namesake
                            ? Optional.empty()
                            : Optional.of(members.remove(member.name()))
                                    .filter(outcome ->
                                            !isRefused(
                                                    outcome,
                                                    MembershipOutcome.Refusal.NO_SUCH_MEMBER));
                });
    }

    private Optional<Members.Member> find(JoinApi.Member member) {
        return members.all().stream()
                .filter(one ->
                        one.id().equals(member.name())
                                && HostPort.parse(one.address())
                                        .map(HostPort::socketAddress)
                                        .equals(
                                                HostPort.parse(member.address())
                                                        .map(HostPort::socketAddress)))
                .findAny();
    }

    private static boolean isRefused(MembershipOutcome outcome, MembershipOutcome.Refusal reason) {
        return outcome instanceof MembershipOutcome.Refused refused && refused.refusal() == reason;
    }

    /**
     * @param change returns empty if there was nothing to do
     */
    private Map<String, String> run(
            JoinApi.Member member, Supplier<Optional<MembershipOutcome>> change)
            throws InterruptedException {
        if (!turn.tryAcquire(TURN_SECONDS, TimeUnit.SECONDS)) {
            throw new ApiStatusException(
                    ApiStatus.unavailable("a membership change is in progress"));
        }
        try {
            // Each step first reads this server's list of members, which must be current.
            var _ = store.currentRevision();
            if (change.get().orElse(null)
                    instanceof MembershipOutcome.Refused(var reason, String message)) {
                throw switch (reason) {
                    case TOO_MANY_LEARNERS, NOT_IN_SYNC, NOT_WAITING, UNHEALTHY ->
                            new ApiStatusException(ApiStatus.unavailable(message));
                    default -> JoinRoutes.conflict(message);
                };
            }
            return Map.of("member", member.name());
        } finally {
            turn.release();
        }
    }
}
