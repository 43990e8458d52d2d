package io.trireme.store.ratis.leader;

import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.reflect.PrivateMember;

import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.NetUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Notices at once that the leader's process has ended, and elects another without waiting for the
 * election timeout, which must be long enough for pauses.
 *
 * <p>When a connection of the leader ends, its address is tried. Only a refused connection counts:
 * the machine is there and says that nobody listens. A pause, a partition or a lost machine refuses
 * nothing and is left to the timeout, or to the health model, which calls {@link #depose}. Raft
 * allows an election at any time, so a wrong guess would cost a moment and break no promise.
 */
public final class LeaderLoss {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderLoss.class);

    /** A process that is being killed may close its connections before the socket it listens on. */
    private static final long[] TRIES_MILLIS = {0, 10, 20, 40, 80};

    private static final int CONNECT_MILLIS = 200;

    /** The members stand for election one after the other ({@link CandidateOrder}). */
    private static final long TURN_MILLIS = 150;

    /** An election that has no winner after so long is taken to have failed. */
    private static final long RETRY_MILLIS = 200;

    /** Together as long as the election timeout, which then takes over. */
    private static final int RETRIES = 6;

    private final String self;
    private final LeaderSignal signal;
    private final LeaderHistory history;
    private final AtomicBoolean looking = new AtomicBoolean();
    private volatile OwnDivision own;

    public LeaderLoss(StoreConfig config, LeaderSignal signal, LeaderHistory history) {
        this.history = history;
        this.self = config.self();
        this.signal = signal;
    }

    /** Until this is called, losses are left to the election timeout. */
    public void watch(OwnDivision division) {
        own = division;
    }

    /** To be called when a connection has ended by which a member sent entries or heartbeats. */
    public void connectionEnded(RaftPeerId leader) {
        replace(leader, LeaderHistory.Cause.PROCESS_EXIT);
    }

    /** Elects a successor for an unhealthy leader, without its help; never blocks. */
    public void depose(RaftPeerId leader) {
        replace(leader, LeaderHistory.Cause.UNHEALTHY);
    }

    private void replace(RaftPeerId leader, LeaderHistory.Cause cause) {
        if (own != null && looking.compareAndSet(false, true)) {
            Thread.ofPlatform()
                    .daemon()
                    .name("store-" + self + "-leader-loss")
                    .start(() -> look(leader, cause));
        }
    }

    private void look(RaftPeerId leader, LeaderHistory.Cause cause) {
        try {
            long seen = signal.changes();
            RaftConfiguration members = own.get().getRaftConf();
            RaftPeer peer = members.getPeer(leader);
            DivisionInfo now = own.get().getInfo();
            if (peer != null
                    && stands(now.isFollower(), now.getLeaderId(), leader)
                    && (cause == LeaderHistory.Cause.UNHEALTHY
                            || refuses(NetUtils.createSocketAddr(peer.getAddress()), seen))) {
                history.ended(leader.toString(), cause);
                int turn = new CandidateOrder(own).ahead(leader);
                signal.await(seen, TimeUnit.MILLISECONDS.toNanos(TURN_MILLIS * turn));
                elect(leader, cause);
                retry(leader);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (GroupMismatchException e) {
            LOG.debug("received entries before joining a Raft group", e);
        } catch (IOException | RuntimeException e) {
            LOG.atWarn().setCause(e).log("early election failed; waiting for the election timeout");
        } finally {
            looking.set(false);
        }
    }

    /**
     * On a slow machine turns overlap, so that votes are split or a shorter log stands first; all
     * would then wait for one or two election timeouts. The first in turn stands again, and alone.
     * It asks for pre-votes, which a winner that it has not heard of yet refuses.
     */
    private void retry(RaftPeerId lost) throws IOException, InterruptedException {
        RaftServer.Division division = own.get();
        for (int i = 0; i < RETRIES; i++) {
            long seen = signal.changes();
            if (!isVacant(division.getInfo().getLeaderId(), lost)) {
                return;
            }
            signal.await(seen, TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS));
            if (mayRetry(division, lost) && new CandidateOrder(own).ahead(lost) == 0) {
                synchronized (division) {
                    if (mayRetry(division, lost)) {
                        // As at its election timeout: it asks for pre-votes, then stands.
                        PrivateMember.CHANGE_TO_CANDIDATE.call(
                                division, /* without pre-vote */ false);
                    }
                }
            }
        }
    }

    private static boolean mayRetry(RaftServer.Division division, RaftPeerId lost) {
        DivisionInfo now = division.getInfo();
        return now.getLifeCycleState().isRunning()
                && division.getRaftConf().getPeer(division.getId()) != null
                && stands(now.isFollower(), now.getLeaderId(), lost);
    }

    private boolean refuses(InetSocketAddress address, long seen)
            throws InterruptedException, IOException {
        for (long millis : TRIES_MILLIS) {
            signal.await(seen, TimeUnit.MILLISECONDS.toNanos(millis));
            try (var socket = new Socket()) {
                socket.connect(address, CONNECT_MILLIS);
            } catch (ConnectException e) {
                // The only other cause, the kernel's own timeout, takes far longer than this limit.
                return true;
            } catch (IOException e) {
                return false;
            }
        }
        return false;
    }

    /**
     * Whether the lost leader has no successor yet.
     *
     * @param known the leader as this member knows it; null if it knows none, as after an election
     *     of its own that nobody wanted while the leader lived
     */
    static boolean stands(boolean follower, RaftPeerId known, RaftPeerId lost) {
        return follower && isVacant(known, lost);
    }

    private static boolean isVacant(RaftPeerId known, RaftPeerId lost) {
        return known == null || known.equals(lost);
    }

    /** Does nothing once a rival has begun a later term: Ratis would refuse, with a warning. */
    private void elect(RaftPeerId leader, LeaderHistory.Cause cause) throws IOException {
        RaftServer.Division division = own.get();
        TermIndex last = division.getRaftLog().getLastEntryTermIndex();
        DivisionInfo now = division.getInfo();
        if (last == null
                || last.getTerm() < now.getCurrentTerm()
                || !stands(now.isFollower(), now.getLeaderId(), leader)) {
            return;
        }
        LOG.atInfo()
                .addKeyValue("member", self)
                .addKeyValue("leader", leader)
                .log(
                        cause == LeaderHistory.Cause.UNHEALTHY
                                ? "the leader is unhealthy; starting an election"
                                : "the leader's process exited; starting an election");
        // What a leader sends that hands its leadership on.
        own.server()
                .startLeaderElection(
                        StartLeaderElectionRequestProto.newBuilder()
                                .setServerRequest(own.requestHead(leader, own.server().getId()))
                                .setLeaderLastEntry(last.toProto())
                                .build());
    }
}
