package io.trireme.operations.status;

import io.trireme.operations.status.ReportExchange.Cursor;
import io.trireme.operations.status.ReportExchange.Reply;
import io.trireme.operations.status.ServerView.Contact;
import io.trireme.store.Members.Member;
import io.trireme.store.ratis.membership.PeerReports;

import tools.jackson.core.JacksonException;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Polls the other members for their reports, one call at a time each, and keeps the last ones. */
final class PeerPoller {
    /** A failed call is repeated once: its connection may be stale, or this process paused. */
    private static final Duration CALL_LIMIT = Duration.ofMillis(1_500);

    private final String self;
    private final PeerReports reports;
    private final EventLog events;
    private final Runnable onChange;

    /** Guarded by this, as are the peers' fields. */
    private final Map<String, Peer> peers = new HashMap<>();

    private static final class Peer {
        private Contact contact = Contact.NOT_POLLED;
        private String failure = "no response yet";
        private Optional<ServerReport> report = Optional.empty();
        private long reportNanos;
        private long pollNanos;
        private boolean polling;
        private Cursor cursor = Cursor.START;

        private List<Object> outline() {
            return List.of(
                    contact,
                    report.map(one ->
                            List.<Object>of(
                                    one.raft().role(),
                                    one.raft().term(),
                                    one.details().map(details -> details.notReady().isEmpty()))));
        }
    }

    /**
     * @param onChange runs when a peer's reachability, role or readiness has changed
     */
    PeerPoller(String self, PeerReports reports, EventLog events, Runnable onChange) {
        this.self = self;
        this.reports = reports;
        this.events = events;
        this.onChange = onChange;
    }

    /** Starts a poll of each member whose last one began at least {@code interval} ago. */
    synchronized void poll(List<Member> members, Duration interval) {
        peers.keySet().retainAll(members.stream().map(Member::id).toList());
        long now = System.nanoTime();
        for (Member member : members) {
            if (member.id().equals(self)) {
                continue;
            }
            Peer peer = peers.computeIfAbsent(member.id(), _ -> new Peer());
            if (!peer.polling
                    && (peer.contact == Contact.NOT_POLLED
                            || now - peer.pollNanos >= interval.toNanos())) {
                peer.polling = true;
                peer.pollNanos = now;
                Cursor cursor = peer.cursor;
                Thread.ofVirtual()
                        .name("status-poll-" + member.id())
                        .start(() -> poll(member, peer, cursor));
            }
        }
    }

    /** Waits for the running polls, except those of peers that were silent before. */
    synchronized void await(Duration limit) throws InterruptedException {
        long deadline = System.nanoTime() + limit.toNanos();
        while (deadline - System.nanoTime() > 0
                && peers.values().stream()
                        .anyMatch(peer -> peer.polling && peer.contact != Contact.SILENT)) {
            TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
        }
    }

    synchronized ServerView view(Member member) {
        Peer peer = Objects.requireNonNullElseGet(peers.get(member.id()), Peer::new);
        return new ServerView(
                member,
                peer.contact,
                peer.failure,
                peer.report,
                peer.report.map(_ -> Duration.ofNanos(System.nanoTime() - peer.reportNanos)));
    }

    private void poll(Member member, Peer peer, Cursor cursor) {
        Runnable update;
        try {
            Reply reply = askTwice(member, cursor);
            events.merge(reply.events());
            update =
                    () -> {
                        peer.contact = Contact.REACHABLE;
                        peer.failure = "";
                        peer.report = Optional.of(reply.report());
                        peer.reportNanos = peer.pollNanos;
                        peer.cursor = reply.next();
                    };
        } catch (IOException | RuntimeException e) {
            boolean refused =
                    e instanceof ConnectException
                            && String.valueOf(e.getMessage()).contains("refused");
            update =
                    () -> {
                        peer.contact = refused ? Contact.REFUSED : Contact.SILENT;
                        peer.failure = refused ? ClusterFacts.REFUSED : describe(e);
                    };
        }
        if (finish(peer, update)) {
            onChange.run();
        }
    }

    private synchronized boolean finish(Peer peer, Runnable update) {
        List<Object> before = peer.outline();
        update.run();
        peer.polling = false;
        notifyAll();
        return !before.equals(peer.outline());
    }

    private Reply askTwice(Member member, Cursor cursor) throws IOException {
        try {
            return ask(member, cursor);
        } catch (IOException _) {
            return ask(member, cursor);
        }
    }

    private Reply ask(Member member, Cursor cursor) throws IOException {
        return switch (reports.ask(member, ReportExchange.encode(cursor), CALL_LIMIT)) {
            case PeerReports.Report(var body) -> {
                Reply reply = ReportExchange.decode(body, Reply.class);
                if (!reply.report().name().equals(member.id())) {
                    throw new IOException(reply.report().name() + " responds at its address");
                }
                yield reply;
            }
            case PeerReports.RaftOnly(var version, long term, boolean leads, long committed) -> {
                var raft =
                        new ServerReport.Raft(
                                leads ? "leader" : "follower",
                                term,
                                committed,
                                0,
                                Map.of(),
                                List.of());
                yield new Reply(
                        new ServerReport(member.id(), version.value(), raft, Optional.empty()),
                        List.of(),
                        cursor);
            }
        };
    }

    private static String describe(Exception failure) {
        return switch (failure) {
            case InterruptedIOException _ -> "no response";
            case JacksonException e -> "unreadable report: " + e.getOriginalMessage();
            default -> Objects.toString(failure.getMessage(), failure.getClass().getSimpleName());
        };
    }
}
