package io.trireme.store.ratis.leader;

import io.trireme.store.core.EntryReply;

import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

import java.util.List;

/**
 * The state's replies to the entries of one group, on their way through Ratis to {@link
 * GroupCommit}. They stay in the process, so they are not encoded.
 */
public record Replies(List<EntryReply> all) implements Message {
    @Override
    public ByteString getContent() {
        return ByteString.EMPTY;
    }

    /** Replies may hold secrets. */
    @Override
    public String toString() {
        return "kv";
    }
}
