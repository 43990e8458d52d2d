package io.trireme.store.etcd;

import io.grpc.stub.StreamObserver;
import io.trireme.store.Store;
import io.trireme.store.etcd.wire.WatchGrpc;
import io.trireme.store.etcd.wire.WatchRequest;
import io.trireme.store.etcd.wire.WatchResponse;

/** Changes of keys, by streams of watches. */
final class WatchService extends WatchGrpc.WatchImplBase {
    private final Store store;
    private final Headers headers;
    private final EtcdLimits limits;
    private final Access access;
    private final LongRunningCalls calls;

    WatchService(
            Store store,
            Headers headers,
            EtcdLimits limits,
            Access access,
            LongRunningCalls calls) {
        this.store = store;
        this.headers = headers;
        this.limits = limits;
        this.access = access;
        this.calls = calls;
    }

    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> responses) {
        var stream = new WatchStream(store, headers, limits, access, responses, calls);
        calls.add(stream);
        return stream;
    }
}
