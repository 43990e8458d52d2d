package io.trireme.node.kubelet.volume;

import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * File system work that may hang, as it does on a dead NFS server. A system call keeps the carrier
 * of a virtual thread, and a few of those would stop the whole agent.
 */
public final class Blocking {
    /** Work with a result. */
    public interface Work<T> {
        T run() throws IOException;
    }

    interface Action {
        void run() throws IOException;
    }

    private Blocking() {}

    /**
     * Runs the action on a platform thread. An interrupt is passed on and stays set, but the call
     * returns only when the action has ended, so that it never overlaps a teardown.
     */
    static void run(Action action) throws IOException {
        var task =
                new FutureTask<>(() -> {
                    action.run();
                    return true;
                });
        Thread thread = start(task);
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    var _ = await(task);
                    return;
                } catch (InterruptedException _) {
                    interrupted = true;
                    thread.interrupt();
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Runs work that changes nothing on a platform thread. An interrupt abandons it. */
    public static <T> T read(Work<T> work) throws IOException, InterruptedException {
        var task = new FutureTask<T>(work::run);
        var _ = start(task);
        return await(task);
    }

    private static Thread start(Runnable task) {
        return Thread.ofPlatform().name("volume-io").daemon().start(task);
    }

    private static <T> T await(FutureTask<T> task) throws IOException, InterruptedException {
        try {
            return task.get();
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case IOException failure -> throw failure;
                case RuntimeException failure -> throw failure;
                default -> throw new IllegalStateException(e);
            }
        }
    }
}
