package io.trireme.store.ratis.leader;

import io.trireme.store.Bytes;
import io.trireme.store.core.EntryCodec;
import io.trireme.store.core.EntryReply;

import org.apache.ratis.protocol.RaftClientReply;

import java.util.Optional;
import java.util.concurrent.CompletionException;

/**
 * The leader's response to an entry that it has applied.
 *
 * @param reply empty if it was too large to be sent; a member that has applied the index has it
 */
public record Committed(long index, Optional<EntryReply> reply) {
    /**
     * Reads another member's response.
     *
     * @throws CompletionException with the leader's reason, if it has not applied the entry
     */
    public static Committed of(RaftClientReply response) {
        if (!response.isSuccess()) {
            throw new CompletionException(response.getException());
        }
        return new Committed(
                response.getLogIndex(),
                Optional.of(response.getMessage().getContent())
                        .filter(content -> !content.isEmpty())
                        .map(content -> EntryCodec.decodeReply(Bytes.wrap(content.toByteArray()))));
    }
}
