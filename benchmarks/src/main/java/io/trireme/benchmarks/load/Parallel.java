package io.trireme.benchmarks.load;

import java.util.ArrayList;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/** A fixed number of blocking calls, shared by a fixed number of virtual threads. */
public final class Parallel {
    private Parallel() {}

    /** One call. Callers and calls are numbered from 0. */
    @FunctionalInterface
    public interface Call {
        void run(int caller, int number) throws InterruptedException;
    }

    /**
     * Runs the calls and waits for them.
     *
     * @throws ExecutionException if one failed; no further call begins then
     */
    public static void run(int callers, int count, Call call)
            throws InterruptedException, ExecutionException {
        var next = new AtomicInteger();
        var tasks = new ArrayList<Callable<Void>>();
        for (int i = 0; i < callers; i++) {
            int caller = i;
            tasks.add(() -> {
                for (int number = next.getAndIncrement();
                        number < count;
                        number = next.getAndIncrement()) {
                    try {
                        call.run(caller, number);
                    } catch (RuntimeException e) {
                        next.set(count);
                        throw e;
                    }
                }
                return null;
            });
        }
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var task : threads.invokeAll(tasks)) {
                task.get();
            }
        }
    }
}
