package io.trireme.store.ratis;

import io.trireme.store.LeadershipOutcome;
import io.trireme.store.StoreException;
import io.trireme.store.ratis.leader.OwnDivision;
import io.trireme.store.ratis.leader.PreVote;
import io.trireme.store.ratis.membership.GroupStatus;

import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.rpc.CallId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

/**
 * Whether this member leads the group, and how it hands that on or gives it up.
 *
 * @param excluded whether a member is too unhealthy to lead
 */
record Leadership(
        OwnDivision own, GroupStatus status, ClientId client, Predicate<String> excluded) {
    private static final Logger LOG = LoggerFactory.getLogger(Leadership.class);

    /** With one answer; a successor that is well leads by then. */
    private static final long PATIENCE_MILLIS = 100;

    private static final Duration READY_POLL = Duration.ofMillis(10);

    /** Whether this member leads and has applied all that earlier leaders committed. */
    boolean leads() {
        try {
            return own.get().getInfo().isLeaderReady();
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Asks the follower that is furthest to lead, and waits until it does or the time is over. One
     * that stops too is no successor, so that the last member of a cluster that stops waits for
     * nobody.
     */
    void leave(Duration limit) {
        try {
            if (!own.get().getInfo().isLeader()) {
                return;
            }
            for (RaftPeerId successor : status.successors()) {
                if (!excluded.test(successor.toString()) && takesPart(successor)) {
                    tell(successor, awaitLeader(successor, limit));
                    return;
                }
            }
        } catch (GroupMismatchException e) {
            LOG.debug("not in a Raft group; no leadership to transfer", e);
        } catch (IOException e) {
            LOG.atWarn()
                    .addKeyValue("member", own.server().getId())
                    .setCause(e)
                    .log("no successor took over");
        }
    }

    /** Ratis answers when the successor leads or the time is over, and does not see it stop. */
    private boolean awaitLeader(RaftPeerId successor, Duration limit) throws IOException {
        var answer = own.server().transferLeadershipAsync(request(successor, limit));
        do {
            Optional<RaftClientReply> reply = find(answer);
            if (reply.isPresent()) {
                return reply.get().isSuccess();
            }
        } while (takesPart(successor));
        return false;
    }

    /** False if a member is stopping or has ended; a silent one may be slow. */
    private boolean takesPart(RaftPeerId member) {
        try {
            var _ = find(new PreVote(own).ask(member));
            return true;
        } catch (IOException e) {
            LOG.atDebug()
                    .addKeyValue("peer", member)
                    .setCause(e)
                    .log("skipping an unreachable member as successor");
            return false;
        }
    }

    /** Empty if there is no answer yet after some patience. */
    private static <T> Optional<T> find(CompletableFuture<T> answer) throws IOException {
        try {
            return Optional.of(answer.get(PATIENCE_MILLIS, TimeUnit.MILLISECONDS));
        } catch (TimeoutException _) {
            return Optional.empty();
        } catch (ExecutionException e) {
            throw new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw (IOException) new InterruptedIOException("interrupted").initCause(e);
        }
    }

    /** Asks a named member to lead, and waits until it does or the time is over. */
    LeadershipOutcome moveTo(String successor, Duration limit) {
        try {
            awaitReady(limit);
            if (!own.get().getInfo().isLeader()) {
                return new LeadershipOutcome.NotLeader();
            }
            var id = RaftPeerId.valueOf(successor);
            if (own.get().getRaftConf().getPeer(id) == null) {
                return new LeadershipOutcome.NoSuchMember();
            }
            return id.equals(own.server().getId())
                            || (!excluded.test(successor) && handOn(id, limit))
                    ? new LeadershipOutcome.Moved()
                    : new LeadershipOutcome.NotTaken();
        } catch (IOException e) {
            throw new StoreException.Unavailable("leadership transfer failed", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException.Unavailable("leadership transfer was interrupted", e);
        }
    }

    /** Ratis rejects a transfer until a new leader has applied the first entry of its term. */
    private void awaitReady(Duration limit) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + limit.toNanos();
        while (own.get().getInfo().isLeader() && !leads() && System.nanoTime() - deadline < 0) {
            Thread.sleep(READY_POLL);
        }
    }

    private boolean handOn(RaftPeerId successor, Duration limit) throws IOException {
        boolean done = own.server().transferLeadership(request(successor, limit)).isSuccess();
        tell(successor, done);
        return done;
    }

    private void tell(RaftPeerId successor, boolean done) {
        LOG.atInfo()
                .addKeyValue("member", own.server().getId())
                .addKeyValue("successor", successor)
                .addKeyValue("done", done)
                .log("leadership transferred");
    }

    /**
     * Ends this member's leadership.
     *
     * @param successor null if the members shall elect one when they can
     */
    private TransferLeadershipRequest request(RaftPeerId successor, Duration limit) {
        return new TransferLeadershipRequest(
                client,
                own.server().getId(),
                own.group(),
                CallId.getAndIncrement(),
                successor,
                limit.toMillis());
    }

    /** How long this member has heard of no quorum; zero if it does not lead. */
    Duration aloneFor() {
        try {
            RoleInfoProto role = GroupStatus.readRole(own.get().getInfo()::getRoleInfoProto);
            return role.hasLeaderInfo() ? status.lastContact(role) : Duration.ZERO;
        } catch (IOException e) {
            return Duration.ZERO;
        }
    }

    /** Gives leadership up with no successor in view. */
    void resign(Duration limit) {
        try {
            own.server().transferLeadership(request(null, limit));
        } catch (IOException e) {
            LOG.atWarn()
                    .addKeyValue("member", own.server().getId())
                    .setCause(e)
                    .log("failed to step down as leader");
        }
    }
}
