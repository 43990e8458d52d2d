package io.trireme.chaos.run;

import io.trireme.chaos.report.Report;
import io.trireme.chaos.report.RunResult;
import io.trireme.chaos.report.Verdict;
import io.trireme.chaos.targets.Cleanup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The frame of a run: a signal interrupts its work, and the cleanup and the report still follow.
 */
public final class RunSupervisor {
    private final Progress progress;
    private final Cleanup cleanup;
    private boolean complete = true;

    public RunSupervisor(Progress progress, Cleanup cleanup) {
        this.progress = progress;
        this.cleanup = cleanup;
    }

    /**
     * Runs the work on a thread of its own, and then the cleanup and the conclusion on this one.
     *
     * @return the exit code
     */
    public int execute(Runnable work, Supplier<Verdict> conclusion) throws InterruptedException {
        Thread worker = Thread.ofPlatform().name("chaos").unstarted(work);
        var finished = new CompletableFuture<Boolean>();
        Runtime.getRuntime()
                .addShutdownHook(new Thread(() -> stop(worker, finished), "chaos-signal"));
        try {
            worker.start();
            worker.join();
            cleanUp();
            Verdict verdict = conclusion.get();
            return ExitCode.of(verdict, complete);
        } finally {
            finished.complete(true);
        }
    }

    /** Records that a part of the run is missing, so that it cannot pass. */
    public void markIncomplete() {
        complete = false;
    }

    /** Keeps the JVM alive after SIGINT, SIGTERM or SIGHUP until the cleanup is done. */
    private void stop(Thread worker, CompletableFuture<Boolean> finished) {
        if (!finished.isDone()) {
            progress.timed("interrupted; healing before the exit");
            worker.interrupt();
            finished.join();
        }
    }

    public void cleanUp() throws InterruptedException {
        if (!cleanup.pending().isEmpty()) {
            progress.timed("cleaning up");
        }
        for (String failure : cleanup.runAll()) {
            markIncomplete();
            progress.line("WARNING: " + failure + "; do it by hand");
        }
    }

    public void write(RunResult result, Path directory) {
        try {
            Report.write(result, directory);
            progress.line("Report: " + directory.toAbsolutePath().resolve("index.html"));
        } catch (IOException e) {
            markIncomplete();
            progress.line("WARNING: cannot write the report: " + e);
        }
    }
}
