package io.trireme.operations.check;

import java.io.IOException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/** Removes a run's pods when the run ends, or when a signal ends the JVM before that. */
final class Cleanup implements AutoCloseable {
    private final CheckPods pods;
    private final Consumer<String> warnings;
    private final Thread hook = Thread.ofPlatform().name("check-cleanup").unstarted(this::remove);

    /** Keeps the deletion of the namespace from overtaking its creation. */
    private final ReentrantLock lock = new ReentrantLock();

    private boolean removed;

    Cleanup(CheckPods pods, Consumer<String> warnings) {
        this.pods = pods;
        this.warnings = warnings;
    }

    /** Prepares the pods, which from now on are removed in any case. */
    void prepare() throws IOException, InterruptedException {
        lock.lock();
        try {
            Runtime.getRuntime().addShutdownHook(hook);
            pods.prepare();
        } finally {
            lock.unlock();
        }
    }

    private void remove() {
        lock.lock();
        try {
            if (!removed) {
                removed = true;
                pods.close();
            }
        } catch (IOException e) {
            warnings.accept("warning: " + e.getMessage());
        } finally {
            lock.unlock();
        }
    }

    /**
     * @throws IOException after a signal, because the results then show only the removal
     */
    @Override
    public void close() throws IOException {
        remove();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            throw new IOException("the check was interrupted", e);
        }
    }
}
