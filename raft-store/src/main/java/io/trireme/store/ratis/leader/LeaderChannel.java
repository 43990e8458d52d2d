package io.trireme.store.ratis.leader;

import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Sends requests to the leader; one attempt each, no retry. */
public interface LeaderChannel {
    LeaderSignal signal();

    /**
     * The leader, as this member knows it now.
     *
     * @throws IOException if this member is stopping
     */
    Optional<RaftPeerId> leader() throws IOException;

    CompletableFuture<Committed> write(RaftPeerId leader, ByteString entry);
}
