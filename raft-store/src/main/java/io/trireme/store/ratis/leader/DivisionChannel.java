package io.trireme.store.ratis.leader;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.trireme.store.ratis.transport.Calls;
import io.trireme.store.ratis.transport.PeerClient;

import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** By a call to the leader, or in process if this member leads. */
public final class DivisionChannel implements LeaderChannel {
    private static final Logger LOG = LoggerFactory.getLogger(DivisionChannel.class);

    private final OwnDivision own;
    private final GroupCommit commits;
    private final PeerClient peers;
    private final ClientId client;
    private final LeaderSignal signal;
    private final long attemptMillis;

    public DivisionChannel(
            OwnDivision own,
            GroupCommit commits,
            PeerClient peers,
            ClientId client,
            LeaderSignal signal,
            long attemptMillis) {
        this.own = own;
        this.commits = commits;
        this.peers = peers;
        this.client = client;
        this.signal = signal;
        this.attemptMillis = attemptMillis;
    }

    @Override
    public LeaderSignal signal() {
        return signal;
    }

    /** A member that is being taken in hears from a leader before it knows where that is. */
    @Override
    public Optional<RaftPeerId> leader() throws IOException {
        try {
            RaftServer.Division division = own.get();
            RaftPeerId leader = division.getInfo().getLeaderId();
            return leader == null || OwnDivision.findAddress(division, leader).isEmpty()
                    ? Optional.empty()
                    : Optional.of(leader);
        } catch (GroupMismatchException e) {
            LOG.debug("the member is in no group yet", e);
            return Optional.empty();
        }
    }

    @Override
    public CompletableFuture<RaftClientReply> write(RaftPeerId leader, ByteString entry) {
        RaftClientRequest request =
                RaftClientRequest.newBuilder()
                        .setClientId(client)
                        .setServerId(leader)
                        .setGroupId(own.group())
                        .setCallId(CallId.getAndIncrement())
                        .setMessage(Replies.message(entry))
                        .setType(RaftClientRequest.writeRequestType())
                        .setTimeoutMs(attemptMillis)
                        .build();
        try {
            return leader.equals(own.server().getId())
                    ? commits.submit(own.server(), request)
                    : peers.begin(
                            OwnDivision.requireAddress(own.get(), leader),
                            Calls.PROPOSE,
                            request,
                            Duration.ofNanos(
                                    AttemptLimit.nanos(
                                            MILLISECONDS.toNanos(attemptMillis), entry.size())));
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
