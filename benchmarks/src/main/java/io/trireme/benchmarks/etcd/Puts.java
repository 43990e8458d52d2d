package io.trireme.benchmarks.etcd;

import com.google.protobuf.ByteString;

import io.trireme.store.etcd.wire.PutRequest;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;

/** Puts of 256 bytes on numbered keys, one key after the other and from the start again. */
final class Puts {
    private static final int KEYS = 10_000;
    private static final int VALUE_BYTES = 256;

    /** Neighbours have nothing in common, so that no store can compress them. */
    private static final int POOL_BYTES = 1 << 20;

    /** By the golden ratio, which keeps those of neighbours farthest apart. */
    private static final long STEP_BYTES = 648_055;

    private final String prefix;
    private final ByteString pool = Keys.value(POOL_BYTES + VALUE_BYTES);
    private final AtomicLong count = new AtomicLong();

    Puts(String prefix) {
        this.prefix = prefix;
    }

    /** Puts of consecutive keys. */
    List<PutRequest> next(int size) {
        long last = count.addAndGet(size);
        return LongStream.rangeClosed(last - size + 1, last).mapToObj(n -> put(n % KEYS)).toList();
    }

    PutRequest next() {
        return put(count.incrementAndGet() % KEYS);
    }

    private PutRequest put(long number) {
        int start = (int) (number * STEP_BYTES % POOL_BYTES);
        return PutRequest.newBuilder()
                .setKey(Keys.numbered(prefix, number))
                .setValue(pool.substring(start, start + VALUE_BYTES))
                .build();
    }
}
