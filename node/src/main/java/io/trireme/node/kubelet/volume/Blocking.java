package io.trireme.node.kubelet.volume;

import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * File system work that may hang, as it does on a dead NFS server. A system call keeps the carrier
 * of a virtual thread, and a few of those would stop the whole agent.
 */
final class Blocking {
    interface Work<T> {
        T run() throws IOException;
    }

    interface Action {
        void run() throws IOException;
    }

    private Blocking() {}

    static void run(Action action) throws IOException {
        var _ =
                call(
                        () -> {
                            action.run();
                            return true;
                        });
    }

    /**
     * Runs the work on a platform thread. An interrupt is passed on and stays set, but the call
     * returns only when the work has ended, so that it never overlaps a teardown.
     */
    static <T> T call(Work<T> work) throws IOException {
        var task = new FutureTask<T>(work::run);
        Thread thread = Thread.ofPlatform().name("volume-io").daemon().start(task);
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return task.get();
                } catch (InterruptedException _) {
                    interrupted = true;
                    thread.interrupt();
                }
            }
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case IOException failure -> throw failure;
                case RuntimeException failure -> throw failure;
                default -> throw new IllegalStateException(e);
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
