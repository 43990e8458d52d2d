package io.trireme.store.ratis.leader;

import org.apache.ratis.protocol.RaftPeerId;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Where a {@link ReadIndex} learns how members stand; one attempt each, no retry. */
public interface Standings {
    /** The id of this member. */
    String self();

    /**
     * Who leads, as this member knows it now.
     *
     * @throws IOException if this member is stopping
     */
    Optional<RaftPeerId> leader() throws IOException;

    /**
     * How this member stands, which is in its group.
     *
     * @throws IOException if this member is stopping
     */
    ReadIndexResponse own() throws IOException;

    /** Asks another member. */
    CompletableFuture<ReadIndexResponse> ask(String member);
}
