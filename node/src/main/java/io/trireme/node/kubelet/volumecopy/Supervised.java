package io.trireme.node.kubelet.volumecopy;

import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Work that may take hours or hang in the kernel, under a condition that must keep holding. */
final class Supervised {
    private static final long CHECK_MILLIS = 100;

    interface Work<T> {
        T run() throws IOException, InterruptedException;
    }

    interface Condition {
        /** Throws the reason to give up. */
        void require() throws IOException;
    }

    private Supervised() {}

    /** Runs the work on a platform thread, which is interrupted but not awaited on giving up. */
    static <T> T run(Condition condition, Work<T> work) throws IOException, InterruptedException {
        condition.require();
        var task = new FutureTask<>(work::run);
        Thread.ofPlatform().name("volume-copy").daemon().start(task);
        try {
            while (true) {
                try {
                    return task.get(CHECK_MILLIS, TimeUnit.MILLISECONDS);
                } catch (TimeoutException _) {
                    condition.require();
                }
            }
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case IOException failure -> throw failure;
                case RuntimeException failure -> throw failure;
                default -> throw new IllegalStateException(e);
            }
        } finally {
            task.cancel(true);
        }
    }
}
