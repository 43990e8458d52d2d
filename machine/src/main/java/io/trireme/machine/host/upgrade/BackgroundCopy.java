package io.trireme.machine.host.upgrade;

import com.google.common.base.Throwables;

import io.trireme.operations.Attempt;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;

/** The thread that downloads and unpacks a package, also while other machines have their tasks. */
final class BackgroundCopy {
    private static final Duration REPORT_PERIOD = Duration.ofSeconds(10);

    private final String operation;
    private final FutureTask<Void> result;
    private final Thread thread;
    private volatile String progress = "";

    interface Work {
        void run(Consumer<String> progress) throws IOException, InterruptedException;
    }

    private BackgroundCopy(String operation, Work work) {
        this.operation = operation;
        this.result =
                new FutureTask<>(() -> {
                    work.run(text -> progress = text);
                    return null;
                });
        this.thread = Thread.ofPlatform().daemon().name("upgrade-copy").unstarted(result);
    }

    static BackgroundCopy start(String operation, Work work) {
        var copy = new BackgroundCopy(operation, work);
        copy.thread.start();
        return copy;
    }

    /** Whether it runs or has succeeded for the task's operation. One that failed is made again. */
    boolean serves(Attempt attempt) {
        return operation.equals(attempt.claim().operation())
                && result.state() != Future.State.FAILED;
    }

    /** Waits for the end or an abort, and throws what the work has thrown. */
    void await(Attempt attempt) throws IOException, InterruptedException {
        while (!thread.join(REPORT_PERIOD)) {
            attempt.report(progress);
        }
        try {
            result.get();
        } catch (ExecutionException e) {
            Throwables.throwIfInstanceOf(e.getCause(), IOException.class);
            Throwables.throwIfUnchecked(e.getCause());
            throw new IOException("the copy was interrupted", e);
        }
    }

    void stop() throws InterruptedException {
        thread.interrupt();
        thread.join();
    }
}
