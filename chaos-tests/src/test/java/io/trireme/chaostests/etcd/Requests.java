package io.trireme.chaostests.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;

import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;

/** Etcd's messages. */
final class Requests {
    private Requests() {}

    static ByteString bytes(String text) {
        return ByteString.copyFrom(text, UTF_8);
    }

    static RangeRequest get(String key) {
        return RangeRequest.newBuilder().setKey(bytes(key)).build();
    }

    static PutRequest put(String key, String value) {
        return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build();
    }

    static RangeRequest list(String prefix) {
        return get(prefix).toBuilder().setRangeEnd(endOfPrefix(prefix)).build();
    }

    /** The first key behind all that begin so. */
    static ByteString endOfPrefix(String prefix) {
        int last = prefix.length() - 1;
        return bytes(prefix.substring(0, last) + (char) (prefix.charAt(last) + 1));
    }
}
