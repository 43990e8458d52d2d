package io.trireme.operations.check;

import com.google.common.base.Throwables;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;

/** Runs tasks on virtual threads, a limited number at a time. No thread outlives the call. */
final class Parallel {
    private static final int RUNNING_MAX = 32;

    interface Task {
        void run() throws InterruptedException;
    }

    interface IndexedTask {
        void run(int index) throws InterruptedException;
    }

    private Parallel() {}

    static void run(List<Task> tasks) throws InterruptedException {
        forEach(tasks.size(), index -> tasks.get(index).run());
    }

    static void forEach(int count, IndexedTask task) throws InterruptedException {
        var slots = new Semaphore(RUNNING_MAX);
        var calls = new ArrayList<Callable<Void>>();
        for (int i = 0; i < count; i++) {
            int index = i;
            calls.add(() -> {
                slots.acquire();
                try {
                    task.run(index);
                    return null;
                } finally {
                    slots.release();
                }
            });
        }
        try (var threads =
                Executors.newThreadPerTaskExecutor(
                        Thread.ofVirtual().name("check-", 0).factory())) {
            for (Future<Void> done : threads.invokeAll(calls)) {
                done.get();
            }
        } catch (ExecutionException e) {
            Throwables.throwIfUnchecked(e.getCause());
            throw new IllegalStateException(e);
        }
    }
}
