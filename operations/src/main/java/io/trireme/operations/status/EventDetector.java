package io.trireme.operations.status;

import io.trireme.operations.status.ClusterEvent.Subject;
import io.trireme.store.ratis.leader.LeaderHistory.Ending;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Derives events from successive views. Pure, and used by one thread.
 *
 * <p>Each server records its own view of reachability and of the quorum. A change of members is
 * recorded by the Raft leader, and copied by the others.
 */
final class EventDetector {
    private final LeadershipEvents leaderships = new LeadershipEvents();
    private Optional<ClusterView> previous = Optional.empty();
    private boolean quorumLost;

    /**
     * @param ending how this server last saw a Raft leadership end
     */
    List<ClusterEvent> observe(ClusterView view, Optional<Ending> ending) {
        // A store that is stopping has no members.
        if (view.servers().isEmpty()) {
            return List.of();
        }
        var events = new ArrayList<ClusterEvent>();
        previous.ifPresent(before -> {
            view.servers()
                    .forEach(server ->
                            before.find(server.name())
                                    .flatMap(old -> reachability(old, server, view))
                                    .ifPresent(events::add));
            events.addAll(membership(before, view));
        });
        events.addAll(leaderships.observe(view, ending));
        quorum(view).ifPresent(events::add);
        previous = Optional.of(view);
        return events;
    }

    private static Optional<ClusterEvent> reachability(
            ServerView before, ServerView server, ClusterView view) {
        Subject subject = about(Optional.empty(), Optional.of(server.name()), view);
        if (before.isReachable() && server.isUnreachable()) {
            return Optional.of(
                    local(
                            view,
                            "server-unreachable",
                            subject,
                            server.contact() == ServerView.Contact.REFUSED
                                    ? "connection-refused"
                                    : "no-response",
                            "%s cannot reach %s: %s."
                                    .formatted(view.self(), server.name(), server.failure())));
        }
        if (before.isUnreachable() && before.age().isPresent() && server.isReachable()) {
            boolean restarted =
                    server.details()
                            .map(one -> one.uptime().compareTo(before.age().get()) < 0)
                            .orElse(before.contact() == ServerView.Contact.REFUSED);
            return Optional.of(
                    local(
                            view,
                            "server-reachable",
                            subject,
                            restarted ? "restarted" : "responded",
                            "%s reaches %s again%s."
                                    .formatted(
                                            view.self(),
                                            server.name(),
                                            restarted ? " after its restart" : "")));
        }
        return Optional.empty();
    }

    private Optional<ClusterEvent> quorum(ClusterView view) {
        Subject subject = about(Optional.empty(), Optional.empty(), view);
        if (quorumLost && view.hasQuorum()) {
            quorumLost = false;
            return Optional.of(
                    local(
                            view,
                            "quorum-restored",
                            subject,
                            "majority-reachable",
                            view.self() + " is in contact with a quorum again."));
        }
        if (!view.hasQuorum() && previous.filter(ClusterView::hasQuorum).isPresent()) {
            quorumLost = true;
            return Optional.of(
                    local(
                            view,
                            "quorum-lost",
                            subject,
                            view.responsiveVoters() < view.needed()
                                    ? "majority-unreachable"
                                    : "no-leader",
                            "%s has had no contact with a quorum for %s."
                                    .formatted(
                                            view.self(),
                                            Times.text(view.contactAge().orElseThrow()))));
        }
        return Optional.empty();
    }

    private static List<ClusterEvent> membership(ClusterView before, ClusterView view) {
        var leader = view.store().leader().flatMap(view::find);
        boolean leads = leader.filter(one -> one.name().equals(view.self())).isPresent();
        // Without a quorum, a change comes from replaying the log.
        if (!before.hasQuorum() || !leads) {
            return List.of();
        }
        var events = new ArrayList<ClusterEvent>();
        for (ServerView server : view.servers()) {
            change(before.find(server.name()), server)
                    .ifPresent(change ->
                            events.add(
                                    change.toEvent(
                                            view,
                                            true,
                                            "membership",
                                            about(
                                                    Optional.empty(),
                                                    Optional.of(server.name()),
                                                    view))));
        }
        for (ServerView server : before.servers()) {
            if (view.find(server.name()).isEmpty()) {
                events.add(
                        new EventCause(
                                        "member-removed",
                                        server.name() + " was removed from the cluster.")
                                .toEvent(
                                        view,
                                        true,
                                        "membership",
                                        about(Optional.of(server.name()), Optional.empty(), view)));
            }
        }
        return events;
    }

    private static Optional<EventCause> change(Optional<ServerView> before, ServerView server) {
        if (before.isEmpty()) {
            return Optional.of(
                    new EventCause(
                            "member-added",
                            "%s was added as a %s."
                                    .formatted(
                                            server.name(),
                                            server.votes() ? "voting member" : "learner")));
        }
        if (server.votes() && !before.get().votes()) {
            return Optional.of(
                    new EventCause(
                            "member-promoted",
                            server.name() + " was promoted to a voting member."));
        }
        String address = server.member().address();
        return address.equals(before.get().member().address())
                ? Optional.empty()
                : Optional.of(
                        new EventCause(
                                "member-moved",
                                "%s moved to %s.".formatted(server.name(), address)));
    }

    private static Subject about(Optional<String> from, Optional<String> to, ClusterView view) {
        return new Subject(Optional.empty(), from, to, view.store().term(), Optional.empty());
    }

    private static ClusterEvent local(
            ClusterView view, String type, Subject subject, String cause, String message) {
        return new EventCause(cause, message).toEvent(view, false, type, subject);
    }
}
