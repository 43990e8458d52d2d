package io.trireme.operations.status;

import io.trireme.operations.status.ClusterEvent.Subject;
import io.trireme.operations.status.LeaseView.Handover;
import io.trireme.store.ratis.leader.LeaderHistory.Cause;
import io.trireme.store.ratis.leader.LeaderHistory.Ending;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Derives elections and takeovers from successive views. Pure, and used by one thread.
 *
 * <p>The winner records the event: it knows the cause, and its log is current. The others copy it.
 * An external scheduler records nothing, so each server records its takeovers.
 */
final class LeadershipEvents {
    private final Map<String, Handover> recorded = new HashMap<>();
    private Optional<Term> last = Optional.empty();
    private boolean quorumLost;

    private record Term(long number, String leader, long seenNanos) {}

    List<ClusterEvent> observe(ClusterView view, Optional<Ending> ending) {
        var events = new ArrayList<ClusterEvent>();
        election(view, ending).ifPresent(events::add);
        for (LeaseView lease : view.leases()) {
            lease.handover()
                    .flatMap(handover -> takeover(view, lease, handover))
                    .ifPresent(events::add);
        }
        return events;
    }

    private Optional<ClusterEvent> election(ClusterView view, Optional<Ending> ending) {
        long term = view.store().term();
        Optional<ServerView> leader = view.store().leader().flatMap(view::find);
        boolean isNew =
                leader.filter(one -> view.role(one).equals("leader")).isPresent()
                        && last.filter(one -> one.number() >= term).isEmpty();
        if (!isNew) {
            quorumLost = !view.hasQuorum();
            return Optional.empty();
        }
        String name = leader.get().name();
        var subject =
                new Subject(
                        Optional.of("store"),
                        last.map(Term::leader),
                        Optional.of(name),
                        term,
                        Optional.empty());
        EventCause cause = electionCause(name, ending);
        last = Optional.of(new Term(term, name, view.nanos()));
        quorumLost = false;
        return name.equals(view.self())
                ? Optional.of(cause.toEvent(view, true, ClusterEvent.ELECTION, subject))
                : Optional.empty();
    }

    private EventCause electionCause(String leader, Optional<Ending> ending) {
        String elected = leader + " became the Raft leader";
        if (last.isEmpty()) {
            return new EventCause("startup", elected + " after it started.");
        }
        if (quorumLost) {
            return new EventCause("quorum-restored", elected + " when a quorum was back.");
        }
        Term before = last.get();
        Optional<Cause> seen =
                ending.filter(one ->
                                one.leader().equals(before.leader())
                                        && one.nanos() - before.seenNanos() > 0)
                        .map(Ending::cause);
        if (seen.isPresent()) {
            return switch (seen.get()) {
                case TRANSFER ->
                        new EventCause(
                                "transfer",
                                "%s transferred the Raft leadership to %s."
                                        .formatted(before.leader(), leader));
                case UNHEALTHY ->
                        new EventCause(
                                "leader-unhealthy",
                                "%s because %s was unhealthy.".formatted(elected, before.leader()));
                case PROCESS_EXIT ->
                        new EventCause(
                                "process-died",
                                "%s after the process of %s died."
                                        .formatted(elected, before.leader()));
            };
        }
        return !before.leader().equals(leader)
                ? new EventCause(
                        "leader-silent",
                        "%s after %s went silent.".formatted(elected, before.leader()))
                : new EventCause("unknown", elected + ".");
    }

    private Optional<ClusterEvent> takeover(ClusterView view, LeaseView lease, Handover handover) {
        if (lease.holder().isEmpty() || handover.equals(recorded.get(lease.role()))) {
            return Optional.empty();
        }
        String holder = lease.holder().get();
        boolean won = holder.equals(view.self());
        if (!won && view.find(holder).isPresent()) {
            return Optional.empty();
        }
        recorded.put(lease.role(), handover);
        var subject =
                new Subject(
                        Optional.of(lease.role()),
                        handover.from(),
                        lease.holder(),
                        view.store().term(),
                        lease.token().map(token -> Long.toString(token.value())));
        EventCause cause =
                handover.from().equals(lease.holder())
                        ? returnCause(holder, lease.component(), handover)
                        : takeoverCause(holder, lease.component(), handover);
        return Optional.of(cause.toEvent(view, won, "takeover", subject));
    }

    /** The cause of a new term whose leader also had the previous one. */
    private static EventCause returnCause(String holder, String role, Handover handover) {
        String again = "%s became the leader of the %s again after ".formatted(holder, role);
        return switch (handover.kind()) {
            case RELEASED -> new EventCause("lease-released", again + "it released the Lease.");
            case EXPIRED -> new EventCause("lease-expired", again + "its Lease expired.");
            case EXITED -> new EventCause("process-died", again + "its restart.");
            case ABSENT, SILENT, UNHEALTHY, HELD ->
                    new EventCause("term-lost", again + "it lost its term.");
        };
    }

    private static EventCause takeoverCause(String holder, String role, Handover handover) {
        String took = "%s took over the %s".formatted(holder, role);
        String from = handover.from().orElse("the previous leader");
        return switch (handover.kind()) {
            case ABSENT ->
                    new EventCause(
                            "startup",
                            "%s became the first leader of the %s.".formatted(holder, role));
            case RELEASED ->
                    new EventCause(
                            "lease-released",
                            "%s after %s released the Lease.".formatted(took, from));
            case EXPIRED ->
                    new EventCause(
                            "lease-expired",
                            "%s after the Lease of %s expired.".formatted(took, from));
            case EXITED ->
                    new EventCause(
                            "process-died",
                            "%s after the process of %s died.".formatted(took, from));
            case SILENT ->
                    new EventCause(
                            "leader-silent",
                            "%s after %s went silent, %s after its last renewal."
                                    .formatted(took, from, Times.text(handover.silence())));
            case UNHEALTHY ->
                    new EventCause(
                            "leader-unhealthy",
                            "%s after %s became unhealthy.".formatted(took, from));
            case HELD -> new EventCause("unknown", "%s from %s.".formatted(took, from));
        };
    }
}
