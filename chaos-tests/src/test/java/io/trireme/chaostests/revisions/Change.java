package io.trireme.chaostests.revisions;

import com.google.protobuf.ByteString;

import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;

import java.util.Optional;

/** The change of one key in one revision, as a watch reports it. */
public record Change(Event event) {
    /**
     * @param value empty if the key was deleted
     */
    public Change(long revision, String key, Optional<String> value) {
        this(
                Event.newBuilder()
                        .setType(value.isPresent() ? Event.EventType.PUT : Event.EventType.DELETE)
                        .setKv(
                                KeyValue.newBuilder()
                                        .setModRevision(revision)
                                        .setKey(ByteString.copyFromUtf8(key))
                                        .setValue(ByteString.copyFromUtf8(value.orElse(""))))
                        .build());
    }

    public long revision() {
        return event.getKv().getModRevision();
    }

    public String key() {
        return event.getKv().getKey().toStringUtf8();
    }

    /** Empty if the key was deleted. */
    public Optional<String> value() {
        return entry().map(entry -> entry.getValue().toStringUtf8());
    }

    Optional<KeyValue> entry() {
        return event.getType() == Event.EventType.PUT
                ? Optional.of(event.getKv())
                : Optional.empty();
    }

    Change withoutPrevious() {
        return new Change(event.toBuilder().clearPrevKv().build());
    }

    @Override
    public String toString() {
        return "%s=%s at %d".formatted(key(), value().orElse("nothing"), revision());
    }
}
