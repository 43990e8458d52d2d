package io.trireme.store.ratis.leader;

import io.trireme.store.Bytes;
import io.trireme.store.core.EntryCodec;
import io.trireme.store.core.EntryReply;
import io.trireme.store.core.Invariant;

import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

import java.util.List;
import java.util.Optional;

/**
 * The state's replies to entries, as Ratis' messages. They are encoded only for another member: a
 * caller on the leader gets the objects that its own member's apply has made.
 */
public final class Replies {
    private Replies() {}

    private record InProcess(List<EntryReply> replies) implements Message {
        @Override
        public ByteString getContent() {
            Invariant.check(
                    replies.size() == 1, "a group's replies are split before they are sent");
            return UnsafeByteOperations.unsafeWrap(EntryCodec.encode(replies.getFirst()).array());
        }

        @Override
        public String toString() {
            return "kv";
        }
    }

    /** To entries that stand together in the log; {@link #split} takes it apart. */
    public static Message of(List<EntryReply> replies) {
        return new InProcess(replies);
    }

    /** The replies to the single entries, in their order. */
    static List<Message> split(Message message) {
        return message instanceof InProcess(var replies)
                ? replies.stream().map(reply -> of(List.of(reply))).toList()
                : List.of();
    }

    /** The reply to one entry; none if it was too large to be sent. */
    public static Optional<EntryReply> find(Message message) {
        if (message instanceof InProcess(var replies)) {
            return Optional.of(replies.getFirst());
        }
        return message.size() == 0
                ? Optional.empty()
                : Optional.of(
                        EntryCodec.decodeReply(Bytes.wrap(message.getContent().toByteArray())));
    }

    /** A message that never prints its content, which may be secret. */
    public static Message message(byte[] array) {
        return message(UnsafeByteOperations.unsafeWrap(array));
    }

    static Message message(ByteString content) {
        return Message.valueOf(content, () -> "kv");
    }
}
