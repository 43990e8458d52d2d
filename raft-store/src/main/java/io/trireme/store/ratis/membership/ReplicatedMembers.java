package io.trireme.store.ratis.membership;

import static java.util.Comparator.comparing;

import io.trireme.store.Members;
import io.trireme.store.MembershipOutcome;
import io.trireme.store.MembershipOutcome.Refusal;
import io.trireme.store.MembershipOutcome.Refused;
import io.trireme.store.StoreException;
import io.trireme.store.ratis.config.StoreTimeouts;
import io.trireme.store.ratis.files.StoredPeers;
import io.trireme.store.ratis.leader.LeaderChannel;
import io.trireme.store.ratis.membership.MemberChange.Denied;
import io.trireme.store.ratis.membership.MemberChange.Next;
import io.trireme.store.ratis.transport.LearnerLagsException;

import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Changes of members through Raft's own log. What may be changed is decided here by what the leader
 * sees, and the leader takes the change only if its members are still those.
 *
 * <p>A priority, the same for all members, counts the changes: Ratis compares ids and priorities
 * only, and would take a member's new address for no change.
 */
public final class ReplicatedMembers implements Members {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicatedMembers.class);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Between looks at a new member that copies for long. */
    private static final long COPY_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** How long a new member may take to answer; it must have been started before. */
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(5);

    private final GroupAdmin admin;
    private final LeaderChannel leaders;
    private final Supplier<List<RaftPeer>> known;
    private final PeerVersions versions;
    private final StoreTimeouts timeouts;
    private final boolean dryRun;
    private final Duration limit;
    private final Duration silence;

    /**
     * @param known the members as this one knows them
     */
    public ReplicatedMembers(
            GroupAdmin admin,
            LeaderChannel leaders,
            Supplier<List<RaftPeer>> known,
            PeerVersions versions,
            StoreTimeouts timeouts,
            boolean dryRun) {
        this.versions = versions;
        this.timeouts = timeouts;
        this.dryRun = dryRun;
        this.admin = admin;
        this.leaders = leaders;
        this.known = known;
        this.limit = timeouts.request();
        this.silence = timeouts.electionTimeoutMax().multipliedBy(2);
    }

    @Override
    public Members dryRun() {
        return new ReplicatedMembers(admin, leaders, known, versions, timeouts, true);
    }

    @Override
    public List<Member> all() {
        return known.get().stream().map(StoredPeers::member).toList();
    }

    @Override
    public MembershipOutcome add(Candidate candidate) {
        // A member's process is not waiting to join, which would hide this reason.
        Optional<Denied> clash =
                candidate
                        .id()
                        .flatMap(id -> MemberChange.findNamed(all(), id))
                        .or(() -> MemberChange.clash(all(), candidate.address()));
        if (clash.isPresent()) {
            return clash.get().why();
        }
        return switch (look(candidate)) {
            case JoinProbe.Waiting(var member) -> takeIn(member);
            case JoinProbe.NotWaiting(var sentence) -> new Refused(Refusal.NOT_WAITING, sentence);
        };
    }

    @Override
    public MembershipOutcome promote(String id) {
        return change(new MemberChange.Promote(id));
    }

    @Override
    public MembershipOutcome update(String id, String address) {
        return change(new MemberChange.Update(id, address));
    }

    @Override
    public MembershipOutcome remove(String id) {
        return change(new MemberChange.Remove(id));
    }

    private JoinProbe look(Candidate candidate) {
        var peer = StoredPeers.peer("unknown", candidate.address());
        long deadline = System.nanoTime() + ANSWER_LIMIT.toNanos();
        while (true) {
            try {
                return JoinProbe.of(admin.info(peer), candidate, leader());
            } catch (GroupMismatchException e) {
                LOG.debug("the joining server belongs to another Raft group", e);
                return new JoinProbe.NotWaiting(
                        "the server at " + candidate.address() + " belongs to another cluster");
            } catch (IOException e) {
                if (System.nanoTime() > deadline) {
                    LOG.atDebug().setCause(e).log("the joining server is not responding");
                    return new JoinProbe.NotWaiting(
                            "no server is waiting to join at %s; start the new member first, then add it"
                                    .formatted(candidate.address()));
                }
                pause(leaders.signal().changes(), RETRY_NANOS);
            }
        }
    }

    private MembershipOutcome change(MemberChange change) {
        var attempts = new Attempts(limit);
        return run(change, attempts).orElseThrow(attempts::failure);
    }

    /**
     * Goes on for as long as there is a leader and the new member answers. Ratis takes nobody into
     * the configuration before they hold its last entry, and so, where the log was purged, a copy
     * of the state; if the leader changes meanwhile, the next one has to be asked again.
     */
    private MembershipOutcome takeIn(Member member) {
        var change = new MemberChange.Add(member);
        var attempts = new Attempts(limit);
        Optional<MembershipOutcome> outcome = run(change, attempts);
        while (outcome.isEmpty() && attempts.underWay() && answersSoon(member)) {
            LOG.atInfo().addKeyValue("member", member.id()).log("joining member is catching up");
            attempts.goOn(limit, COPY_PAUSE_NANOS);
            outcome = run(change, attempts);
        }
        return outcome.orElseThrow(attempts::failure);
    }

    private boolean answersSoon(Member member) {
        RaftPeer peer = StoredPeers.peer(member, 0);
        long deadline = System.nanoTime() + silence.toNanos();
        while (!answers(peer)) {
            if (System.nanoTime() > deadline) {
                return false;
            }
            pause(leaders.signal().changes(), RETRY_NANOS);
        }
        return true;
    }

    /** Empty if the time for it is over. */
    private Optional<MembershipOutcome> run(MemberChange change, Attempts attempts) {
        while (attempts.leftNanos() > 0) {
            long seen = leaders.signal().changes();
            try {
                Optional<MembershipOutcome> outcome = attempt(change, attempts);
                if (outcome.isPresent()) {
                    return outcome;
                }
            } catch (ReconfigurationTimeoutException e) {
                // A machine that writes its copy of a large state may say nothing for a while.
                if (!(change instanceof MemberChange.Add(var member)) || !answersSoon(member)) {
                    LOG.atInfo()
                            .addKeyValue("member", change.id())
                            .setCause(e)
                            .log("member not added");
                    return Optional.of(
                            new Refused(
                                    Refusal.NOT_WAITING,
                                    "member " + change.id() + " is not responding to the leader"));
                }
                attempts.last = e;
            } catch (LearnerLagsException e) {
                LOG.atInfo()
                        .addKeyValue("member", change.id())
                        .setCause(e)
                        .log("learner not promoted; it is too far behind");
                return Optional.of(new Refused(Refusal.NOT_IN_SYNC, e.getMessage()));
            } catch (IOException e) {
                attempts.last = e;
                LOG.atDebug().setCause(e).log("membership change not applied yet");
            }
            pause(seen, attempts.pauseNanos);
        }
        return Optional.empty();
    }

    /** What was tried for one change. */
    private static final class Attempts {
        private long deadline;
        private long pauseNanos;
        private boolean sent;

        /** Whether a leader was found since the deadline was set. */
        private boolean led;

        private IOException last;

        Attempts(Duration limit) {
            goOn(limit, RETRY_NANOS);
        }

        final void goOn(Duration limit, long pause) {
            deadline = System.nanoTime() + limit.toNanos();
            pauseNanos = pause;
            led = false;
        }

        boolean underWay() {
            return sent && led;
        }

        long leftNanos() {
            return deadline - System.nanoTime();
        }

        StoreException failure() {
            return sent
                    ? new StoreException.OutcomeUnknown(
                            "the outcome of the membership change is unknown; check the member list",
                            last)
                    : new StoreException.Unavailable("no leader changed the members in time", last);
        }
    }

    /** Empty if there is no leader, or it is busy with another change, or was to hand on first. */
    private Optional<MembershipOutcome> attempt(MemberChange change, Attempts attempts)
            throws IOException {
        Optional<RaftPeer> leader = leader();
        if (leader.isEmpty()) {
            return Optional.empty();
        }
        GroupInfoReply reply = admin.info(leader.get());
        attempts.led = true;
        Optional<GroupView> found = GroupView.of(leader.get(), reply, silence, this::answers);
        if (found.isEmpty()) {
            return Optional.empty();
        }
        GroupView group = found.get();
        if (attempts.sent && change.doneIn(group)) {
            return Optional.of(done(change, group.members(), group.members()));
        }
        MemberChange.Plan plan = change.plan(group);
        if (plan instanceof Next && change instanceof MemberChange.Add(var member)) {
            Optional<String> mismatch = findMismatch(member);
            if (mismatch.isPresent()) {
                return Optional.of(new Refused(Refusal.NOT_WAITING, mismatch.get()));
            }
        }
        return switch (plan) {
            case Denied(var why) -> Optional.of(why);
            case Next(var members) when dryRun ->
                    Optional.of(outcome(change, members, group.members()));
            case Next _ when leads(change, group) -> {
                handOn(leader.get(), group);
                yield Optional.empty();
            }
            case Next(var members) -> {
                attempts.sent = true;
                admin.change(
                        leader.get(),
                        StoredPeers.change(reply.getConf().orElseThrow(), members, 1),
                        Duration.ofNanos(attempts.leftNanos()));
                yield Optional.of(done(change, members, group.members()));
            }
        };
    }

    private Optional<String> findMismatch(Member joining) throws IOException {
        try {
            return versions.findMismatch(joining.id(), joining.address());
        } catch (ReconfigurationTimeoutException e) {
            if (dryRun) {
                throw e;
            }
            // The leader asks too, and only it knows whether an earlier attempt is still in
            // progress.
            LOG.atDebug().setCause(e).log("the joining server did not report its version");
            return Optional.empty();
        }
    }

    private static boolean leads(MemberChange change, GroupView group) {
        return change instanceof MemberChange.Remove && change.id().equals(group.leader());
    }

    /** Who is to be removed cannot lead the change: it would have to count without itself. */
    private void handOn(RaftPeer leader, GroupView group) throws IOException {
        Optional<Member> successor =
                group.voters().stream()
                        .filter(member -> !member.id().equals(group.leader()))
                        .filter(group::answers)
                        .min(comparing(member -> group.lag().getOrDefault(member.id(), 0L)));
        if (successor.isPresent()) {
            admin.transfer(leader, RaftPeerId.valueOf(successor.get().id()), silence);
        }
    }

    private static MembershipOutcome done(
            MemberChange change, List<Member> members, List<Member> before) {
        LOG.atInfo()
                .addKeyValue("change", change)
                .addKeyValue("members", members)
                .log("members changed");
        return outcome(change, members, before);
    }

    private static MembershipOutcome outcome(
            MemberChange change, List<Member> members, List<Member> before) {
        Member subject =
                find(members, change.id())
                        .or(() -> find(before, change.id()))
                        .orElseGet(() -> new Member(change.id(), "", Optional.empty(), false));
        return new MembershipOutcome.Changed(subject, members);
    }

    private static Optional<Member> find(List<Member> members, String id) {
        return members.stream().filter(member -> member.id().equals(id)).findFirst();
    }

    private Optional<RaftPeer> leader() throws IOException {
        Optional<RaftPeerId> leader = leaders.leader();
        return known.get().stream()
                .filter(peer -> leader.equals(Optional.of(peer.getId())))
                .findFirst();
    }

    private boolean answers(RaftPeer peer) {
        try {
            return admin.info(peer).isSuccess();
        } catch (IOException e) {
            LOG.atInfo()
                    .addKeyValue("member", peer.getId())
                    .addKeyValue("why", e.getMessage())
                    .log("member is not responding");
            return false;
        }
    }

    private void pause(long seen, long nanos) {
        try {
            leaders.signal().await(seen, nanos);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException.OutcomeUnknown("interrupted during a membership change", e);
        }
    }
}
