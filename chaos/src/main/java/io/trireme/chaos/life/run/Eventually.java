package io.trireme.chaos.life.run;

import java.io.IOException;
import java.time.Duration;

/** The patience of the observers with a cluster whose faults have healed. */
final class Eventually {
    /** Long enough for a repeated rehearsal, and for several starts on a busy machine. */
    static final Duration TIMEOUT = Duration.ofMinutes(3);

    private static final Duration PAUSE = Duration.ofMillis(700);

    private Eventually() {}

    interface Query<T> {
        T get() throws IOException, InterruptedException;
    }

    interface Task {
        void run() throws IOException, InterruptedException;
    }

    /** Repeats a query until it succeeds, and throws its last failure after the timeout. */
    static <T> T get(Query<T> query) throws IOException, InterruptedException {
        long start = System.nanoTime();
        while (true) {
            try {
                return query.get();
            } catch (IOException e) {
                if (System.nanoTime() - start > TIMEOUT.toNanos()) {
                    throw new IOException(
                            "after " + TIMEOUT.toSeconds() + " s, " + e.getMessage(), e);
                }
                Thread.sleep(PAUSE);
            }
        }
    }

    static void run(Task task) throws IOException, InterruptedException {
        var _ =
                get(() -> {
                    task.run();
                    return true;
                });
    }
}
