package io.trireme.benchmarks.against;

import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;

/** One thing of each build. */
record Pair<T>(T baseline, T candidate) {
    @FunctionalInterface
    interface Step<T, R> {
        R apply(T side) throws IOException, InterruptedException;
    }

    <R> Pair<R> map(Function<T, R> function) {
        return new Pair<>(function.apply(baseline), function.apply(candidate));
    }

    /** Runs a step on both at the same time, and waits for both, even if one fails. */
    <R> Pair<R> atOnce(Step<T, R> step) throws InterruptedException {
        try (var threads = Executors.newFixedThreadPool(2)) {
            Pair<Future<R>> results = map(side -> threads.submit(() -> step.apply(side)));
            return new Pair<>(
                    await(results.baseline, "baseline"), await(results.candidate, "candidate"));
        }
    }

    private static <R> R await(Future<R> result, String name) throws InterruptedException {
        try {
            return result.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("the " + name + " failed", e);
        }
    }
}
