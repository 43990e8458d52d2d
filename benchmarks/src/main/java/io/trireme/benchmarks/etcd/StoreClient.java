package io.trireme.benchmarks.etcd;

import com.google.protobuf.ByteString;

import io.grpc.ManagedChannel;
import io.trireme.benchmarks.load.ClosedLoop;
import io.trireme.store.etcd.wire.KVGrpc;
import io.trireme.store.etcd.wire.RangeRequest;
import io.trireme.store.etcd.wire.TxnRequest;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** An etcd client for the store of a running control plane. Loads are spread over all members. */
public final class StoreClient implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final int SAMPLE_KEYS = 100;
    private static final String PUT_PREFIX = "/puts/";

    private final EtcdConnections connections;
    private final Puts puts = new Puts(PUT_PREFIX);

    /**
     * @param pki holds the etcd client's certificate
     * @param ports of the members on loopback, by name
     */
    public StoreClient(Path pki, Map<String, Integer> ports) throws IOException {
        this.connections = new EtcdConnections(pki, ports);
    }

    /** Puts of 256 bytes. The first client calls the leader. */
    public ClosedLoop.Call puts() {
        var stubs = KvStubs.of(connect());
        return (client, end) -> stubs.of(client).put(puts.next(), Answers.observer(end));
    }

    /** Writes with a deadline: a single put, or a transaction of several. */
    public ClosedLoop.Call writes(int putCount, Duration deadline) {
        var stubs = KvStubs.of(connect());
        return (client, end) -> {
            var stub = stubs.of(client).withDeadlineAfter(deadline);
            if (putCount == 1) {
                stub.put(puts.next(), Answers.observer(end));
                return;
            }
            var transaction = TxnRequest.newBuilder();
            for (var put : puts.next(putCount)) {
                transaction.addSuccessBuilder().setRequestPut(put);
            }
            stub.txn(transaction.build(), Answers.observer(end));
        };
    }

    /** Linearizable ranges of one key. */
    public ClosedLoop.Call ranges() {
        var stubs = KvStubs.of(connect());
        var request = RangeRequest.newBuilder().setKey(Keys.numbered(PUT_PREFIX, 1)).build();
        return (client, end) -> stubs.of(client).range(request, Answers.observer(end));
    }

    /** Writes on every connection. That completes the handshakes and creates the ranges' key. */
    private List<ManagedChannel> connect() {
        List<ManagedChannel> channels = channels();
        channels.forEach(channel -> stub(channel).put(puts.next()));
        return channels;
    }

    /**
     * The mean size of key and value, of the first keys with a prefix.
     *
     * @throws IllegalStateException if there is no such key
     */
    public double meanBytes(String prefix) {
        var start = ByteString.copyFromUtf8(prefix);
        var request =
                RangeRequest.newBuilder()
                        .setKey(start)
                        .setRangeEnd(Keys.prefixEnd(start))
                        .setLimit(SAMPLE_KEYS)
                        .build();
        return stub(channels().getFirst()).range(request).getKvsList().stream()
                .mapToInt(pair -> pair.getKey().size() + pair.getValue().size())
                .average()
                .orElseThrow(() -> new IllegalStateException("no key begins with " + prefix));
    }

    private List<ManagedChannel> channels() {
        return connections.toAll(connections.awaitLeader(() -> {}, LIMIT));
    }

    private static KVGrpc.KVBlockingStub stub(ManagedChannel channel) {
        return KVGrpc.newBlockingStub(channel)
                .withWaitForReady()
                .withDeadlineAfter(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        connections.close();
    }
}
