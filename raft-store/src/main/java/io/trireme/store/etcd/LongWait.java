package io.trireme.store.etcd;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.StatusRuntimeException;
import io.trireme.store.StoreException;

import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Lets a call wait on its own thread for something that takes its time. The thread is interrupted
 * when the call's client is gone or out of time, or the door ends the call.
 */
final class LongWait implements LongRunningCalls.LastingCall {
    /** For cancellation listeners that take locks: gRPC cancels a call on its event loop. */
    static final Executor OFF_EVENT_LOOP =
            task -> Thread.ofVirtual().name("etcd-cancel").start(task);

    private final Thread thread = Thread.currentThread();

    /** Why the call must end, or null; guarded by this. */
    private StatusRuntimeException ended;

    /** Guarded by this. */
    private boolean over;

    private LongWait() {}

    /**
     * Runs what waits, for the call of this thread.
     *
     * @param action fails with a {@link StoreException} when it is interrupted
     * @throws StatusRuntimeException if the call must end before
     */
    static <T> T call(LongRunningCalls calls, Supplier<T> action) {
        var wait = new LongWait();
        Context.CancellationListener gone =
                context -> wait.end(Contexts.statusFromCancelled(context).asRuntimeException());
        Context call = Context.current();
        calls.add(wait);
        call.addListener(gone, OFF_EVENT_LOOP);
        try {
            return action.get();
        } catch (StoreException e) {
            throw wait.reason(e);
        } finally {
            call.removeListener(gone);
            calls.remove(wait);
            wait.finish();
        }
    }

    static void run(LongRunningCalls calls, Runnable action) {
        call(
                calls,
                () -> {
                    action.run();
                    return null;
                });
    }

    @Override
    public synchronized void end(StatusRuntimeException why) {
        if (ended == null && !over) {
            ended = why;
            thread.interrupt();
        }
    }

    private synchronized RuntimeException reason(StoreException failure) {
        return ended == null ? failure : ended;
    }

    /** From here on nobody interrupts the thread, which goes on with other things. */
    private synchronized void finish() {
        over = true;
        if (ended != null) {
            Thread.interrupted();
        }
    }
}
