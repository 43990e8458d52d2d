package io.trireme.store.ratis.leader;

import io.trireme.store.ratis.config.StoreTimeouts;
import io.trireme.store.ratis.transport.Call;
import io.trireme.store.ratis.transport.Calls;
import io.trireme.store.ratis.transport.PeerClient;

import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The calls of a member's writes and reads. A leader takes its own writes in process. */
public record DivisionChannel(
        OwnDivision member,
        GroupCommit commits,
        PeerClient peers,
        LeaderSignal signal,
        ClientId client,
        StoreTimeouts timeouts)
        implements LeaderChannel, Standings {
    private static final Logger LOG = LoggerFactory.getLogger(DivisionChannel.class);

    /** A member that is being taken in hears from a leader before it knows where that is. */
    @Override
    public Optional<RaftPeerId> leader() throws IOException {
        try {
            RaftServer.Division division = member.get();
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
    public CompletableFuture<Committed> write(RaftPeerId leader, ByteString entry) {
        if (leader.equals(member.server().getId())) {
            return commits.submit(member.server(), entry);
        }
        return begin(
                        leader,
                        Calls.PROPOSE,
                        GroupCommit.request(client, leader, member.group(), entry),
                        Duration.ofNanos(timeouts.attemptNanos(entry.size())))
                .thenApply(Committed::of);
    }

    @Override
    public String self() {
        return member.server().getId().toString();
    }

    @Override
    public ReadIndexResponse own() throws IOException {
        return ReadIndexResponse.of(member.get());
    }

    @Override
    public CompletableFuture<ReadIndexResponse> ask(String id) {
        var peer = RaftPeerId.valueOf(id);
        return begin(
                peer,
                ReadIndexResponse.CALL,
                member.requestHead(member.server().getId(), peer),
                timeouts.attempt());
    }

    private <Q, A> CompletableFuture<A> begin(
            RaftPeerId peer, Call<Q, A> call, Q request, Duration limit) {
        try {
            return peers.begin(
                    OwnDivision.requireAddress(member.get(), peer), call, request, limit);
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
