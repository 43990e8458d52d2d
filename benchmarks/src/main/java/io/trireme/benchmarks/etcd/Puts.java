package io.trireme.benchmarks.etcd;

import com.google.protobuf.ByteString;

import io.grpc.ManagedChannel;
import io.trireme.benchmarks.load.ClosedLoop;
import io.trireme.store.etcd.wire.PutRequest;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;

/**
 * Puts of values of one size on numbered keys, one key after the other and from the start again.
 */
final class Puts {
    /** Neighbours have nothing in common, so that no store can compress them. */
    private static final int POOL_BYTES = 1 << 20;

    /** By the golden ratio, which keeps those of neighbours farthest apart. */
    private static final long STEP_BYTES = 648_055;

    private final String prefix;
    private final int keys;
    private final int valueBytes;
    private final ByteString pool;
    private final AtomicLong count = new AtomicLong();

    Puts(String prefix, int keys, int valueBytes) {
        this.prefix = prefix;
        this.keys = keys;
        this.valueBytes = valueBytes;
        this.pool = Keys.value(POOL_BYTES + valueBytes);
    }

    /** Puts of consecutive keys. */
    List<PutRequest> next(int size) {
        long last = count.addAndGet(size);
        return LongStream.rangeClosed(last - size + 1, last).mapToObj(n -> put(n % keys)).toList();
    }

    PutRequest next() {
        return put(count.incrementAndGet() % keys);
    }

    /**
     * @param number of the key
     */
    PutRequest put(long number) {
        int start = (int) (number * STEP_BYTES % POOL_BYTES);
        return PutRequest.newBuilder()
                .setKey(Keys.numbered(prefix, number))
                .setValue(pool.substring(start, start + valueBytes))
                .build();
    }

    /** For the clients of a closed loop. */
    ClosedLoop.Call call(List<ManagedChannel> channels) {
        var stubs = KvStubs.of(channels);
        return (client, end) -> stubs.of(client).put(next(), Answers.observer(_ -> {}, end));
    }
}
