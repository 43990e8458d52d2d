package io.trireme.store.ratis.history;

import io.trireme.store.Members.Member;
import io.trireme.store.StoreException;
import io.trireme.store.StoreHistory;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.files.DataFolderException;
import io.trireme.store.ratis.files.MemberRecord.Mark;
import io.trireme.store.ratis.files.RecentMembers;
import io.trireme.store.ratis.files.StoredPeers;
import io.trireme.store.ratis.history.HistoryExchange.Finding;
import io.trireme.store.ratis.history.HistoryExchange.Peer;
import io.trireme.store.ratis.leader.OwnDivision;
import io.trireme.store.ratis.monitor.DifferingPeers;
import io.trireme.store.ratis.transport.HistoryMessage;
import io.trireme.store.ratis.transport.PeerClient;

import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A member's defence against other histories. It keeps the peers that differ, and stops the member
 * for good if it has forked from the majority, was replaced, or is a clone. Thread-safe.
 */
public final class HistoryGuard {
    /** The first handshakes of a process on a busy machine can exceed the time limit. */
    private static final int ATTEMPTS = 2;

    /**
     * The only member records its new address once it runs, and then never asks the old one again.
     */
    private static final int ONLY_MEMBER_ATTEMPTS = 15;

    private final StoreConfig config;
    private final DataFolder folder;
    private final HistoryExchange exchange;
    private final StopReasons reasons;
    private final RecentMembers recent;
    private final Consumer<Throwable> onFault;
    private final DifferingPeers differing = new DifferingPeers(System::nanoTime);
    private final AtomicBoolean stopped = new AtomicBoolean();

    public HistoryGuard(
            StoreConfig config, DataFolder folder, StoreHistory own, Consumer<Throwable> onFault) {
        this.folder = folder;
        this.config = config;
        this.exchange = new HistoryExchange(config, folder, own);
        this.reasons = new StopReasons(config);
        this.recent = new RecentMembers(config.dataFolder());
        this.onFault = onFault;
    }

    public DifferingPeers differing() {
        return differing;
    }

    public RecentMembers recent() {
        return recent;
    }

    /** A request never stops this member: any copy of a server can send one. */
    public HistoryMessage respond(HistoryMessage request) throws IOException {
        try {
            HistoryMessage reply = exchange.respond(request);
            if (exchange.isOwnCluster(request)
                    && !request.sender().equals(config.self())
                    && (HistoryExchange.isFork(request.match())
                            || HistoryExchange.isFork(reply.match()))) {
                differing.markForked(request.sender());
            }
            return reply;
        } catch (StoreException.Unavailable e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /**
     * Compares with all members before this one listens. Those that do not respond prevent nothing.
     *
     * @throws DataFolderException if the member must not start, now or later
     */
    public void checkBeforeStart(PeerClient client, Collection<RaftPeer> peers)
            throws InterruptedException {
        List<Member> members = peers.stream().map(StoredPeers::member).toList();
        List<Member> asked = toAsk(peers);
        List<Finding> findings = exchange.askAll(client, asked);
        int attempts = asked.size() == 1 ? ONLY_MEMBER_ATTEMPTS : ATTEMPTS;
        while (--attempts > 0
                && findings.stream().allMatch(finding -> finding.peer() == Peer.SILENT)) {
            findings = exchange.askAll(client, findings.stream().map(Finding::member).toList());
        }
        Optional<String> reason = reasons.find(members, findings);
        if (reason.isPresent()) {
            throw retire(reason.get());
        }
        noteAll(members, findings);
    }

    /** Compares with all members while this one runs. */
    public void check(PeerClient client, Collection<RaftPeer> peers) throws InterruptedException {
        List<Member> members = peers.stream().map(StoredPeers::member).toList();
        List<Finding> findings = exchange.askAll(client, toAsk(peers));
        Optional<String> reason = reasons.find(members, findings);
        if (reason.isPresent() && !stopped.getAndSet(true)) {
            onFault.accept(retire(reason.get()));
        }
        noteAll(members, findings);
        differing.retainAll(members.stream().map(Member::id).toList());
    }

    /**
     * Compares with a peer before this member sends it entries or asks for its vote.
     *
     * @return false if the peer has applied more, so that the rest must be compared later
     * @throws IOException if the peer has another history, or does not respond
     */
    public boolean requireSame(PeerClient client, String id, String address, Duration limit)
            throws IOException {
        try {
            Peer peer = exchange.ask(client, id, address, limit);
            note(id, peer);
            if (peer == Peer.FORKED) {
                throw new IOException(id + " has another history");
            }
            return peer != Peer.AHEAD;
        } catch (StoreException.Unavailable e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /**
     * Stops this member if a leader's entries or snapshot would replace what it has applied.
     *
     * @throws IOException if the member has stopped, now or earlier
     */
    public void requireContinuation(PeerClient client, RaftServer.Division division, Offer offer)
            throws IOException {
        if (AppliedEntries.findConflict(division, offer.term(), offer.entries()).isPresent()
                && !stopped.getAndSet(true)) {
            RuntimeException fault = retire(reasons.forked("the leader " + offer.leader()));
            try {
                exchange.tellOfFork(client, OwnDivision.requireAddress(division, offer.leader()));
            } finally {
                onFault.accept(fault);
            }
        }
        requireRunning();
    }

    /** Entries that a leader's message shows to be in its log. */
    public record Offer(RaftPeerId leader, long term, List<TermIndex> entries) {}

    /** Keeps a stopped member's files as they are until its process has ended. */
    public void requireRunning() throws IOException {
        if (stopped.get()) {
            throw new IOException(config.self() + " has stopped to keep its history");
        }
    }

    private List<Member> toAsk(Collection<RaftPeer> peers) {
        return Stream.concat(
                        peers.stream().map(StoredPeers::member),
                        recent.removedByRepair(peers).stream())
                .toList();
    }

    private void noteAll(List<Member> members, List<Finding> findings) {
        findings.stream()
                .filter(finding -> members.contains(finding.member()))
                .forEach(finding -> note(finding.member().id(), finding.peer()));
    }

    private void note(String member, Peer peer) {
        if (peer == Peer.FORKED) {
            differing.markForked(member);
        } else if (peer == Peer.CONTAINED || peer == Peer.AHEAD) {
            differing.markSame(member);
        }
    }

    private DataFolderException retire(String reason) {
        var fault = new DataFolderException(reason);
        try {
            folder.mark(Mark.RETIRED, reason);
        } catch (RuntimeException e) {
            fault.addSuppressed(e);
        }
        return fault;
    }
}
