package io.trireme.store.ratis.leader;

import io.trireme.store.Bytes;
import io.trireme.store.core.EntryCodec;
import io.trireme.store.core.EntryReply;

import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

import java.util.List;

/** What the state answered to entries, on Ratis' wire. */
public final class Replies {
    private Replies() {}

    /** To entries that stand together in the log; {@link #split} takes it apart. */
    public static Message encode(List<EntryReply> replies) {
        return message(EntryCodec.group(replies.stream().map(EntryCodec::encode).toList()).array());
    }

    /** The replies to the single entries, in their order. */
    static List<Message> split(Message message) {
        return EntryCodec.ungroup(bytes(message)).stream()
                .map(reply -> message(reply.array()))
                .toList();
    }

    /** The reply to one entry. */
    public static EntryReply decode(Message message) {
        return EntryCodec.decodeReply(bytes(message));
    }

    /** A message that never prints its content, which may be secret. */
    public static Message message(byte[] array) {
        return message(UnsafeByteOperations.unsafeWrap(array));
    }

    static Message message(ByteString content) {
        return Message.valueOf(content, () -> "kv");
    }

    static Bytes bytes(Message message) {
        return Bytes.wrap(message.getContent().toByteArray());
    }
}
