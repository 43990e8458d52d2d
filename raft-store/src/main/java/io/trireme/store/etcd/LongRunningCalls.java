package io.trireme.store.etcd;

import io.grpc.StatusRuntimeException;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Calls that wait for what others do, some for ever. The door ends them when their clients are
 * better off with another member.
 */
final class LongRunningCalls implements AutoCloseable {
    private final Set<LastingCall> open = ConcurrentHashMap.newKeySet();

    /** Those whose clients want a leader. */
    private final Set<LastingCall> led = ConcurrentHashMap.newKeySet();

    private volatile boolean closed;

    /** One such call. */
    interface LastingCall {
        /** Ends it soon; may come from any thread, also after its end. */
        void end(StatusRuntimeException why);
    }

    /** Adds the call of this thread; whoever adds it removes it. */
    void add(LastingCall call) {
        open.add(call);
        if (LeaderRequirement.ofThisCall()) {
            led.add(call);
        }
        if (closed) {
            call.end(EtcdErrors.stopped());
        }
    }

    void remove(LastingCall call) {
        open.remove(call);
        led.remove(call);
    }

    /** Ends the calls whose clients want a leader, since there is none. */
    void leaderLost() {
        List.copyOf(led).forEach(call -> call.end(EtcdErrors.noLeader()));
    }

    /** Ends all; clients are told that the member stops. */
    @Override
    public void close() {
        closed = true;
        List.copyOf(open).forEach(call -> call.end(EtcdErrors.stopped()));
    }
}
