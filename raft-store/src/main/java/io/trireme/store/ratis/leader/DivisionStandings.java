package io.trireme.store.ratis.leader;

import io.trireme.store.Bytes;
import io.trireme.store.ratis.transport.Calls;
import io.trireme.store.ratis.transport.PeerClient;

import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** How members stand in Ratis: asks others, and answers them. */
public final class DivisionStandings implements Standings {
    private final OwnDivision own;
    private final LeaderChannel channel;
    private final PeerClient peers;
    private final Duration limit;

    /**
     * @param limit for one question
     */
    public DivisionStandings(
            OwnDivision own, LeaderChannel channel, PeerClient peers, Duration limit) {
        this.own = own;
        this.channel = channel;
        this.peers = peers;
        this.limit = limit;
    }

    @Override
    public String self() {
        return own.server().getId().toString();
    }

    @Override
    public Optional<String> leader() throws IOException {
        return channel.leader().map(RaftPeerId::toString);
    }

    @Override
    public ReadIndexResponse own() throws IOException {
        return ReadIndexResponse.of(own.get());
    }

    @Override
    public CompletableFuture<ReadIndexResponse> ask(String member) {
        var peer = RaftPeerId.valueOf(member);
        try {
            return peers.begin(
                            OwnDivision.requireAddress(own.get(), peer),
                            Calls.STANDING,
                            own.requestHead(own.server().getId(), peer),
                            limit)
                    .thenApply(ReadIndexResponse::decode);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** What another member gets that asks. A leader sees to it that the asker can read so far. */
    public static Bytes answer(RaftServer.Division division, Followers followers) {
        ReadIndexResponse standing = ReadIndexResponse.of(division);
        if (standing.leads()) {
            followers.announceRead(standing.committed());
        }
        return standing.encode();
    }
}
