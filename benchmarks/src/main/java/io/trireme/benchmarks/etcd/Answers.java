package io.trireme.benchmarks.etcd;

import io.grpc.stub.StreamObserver;
import io.trireme.benchmarks.load.ClosedLoop;

/** The adapter from gRPC's callbacks to a closed loop. */
final class Answers {
    private Answers() {}

    /** Discards a call's response, and reports its end. */
    static <T> StreamObserver<T> observer(ClosedLoop.Ended end) {
        return new StreamObserver<>() {
            @Override
            public void onNext(T value) {}

            @Override
            public void onError(Throwable failure) {
                end.ended(true);
            }

            @Override
            public void onCompleted() {
                end.ended(false);
            }
        };
    }
}
