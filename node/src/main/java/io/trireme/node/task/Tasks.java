package io.trireme.node.task;

import io.trireme.common.loop.Work;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Virtual threads that end with their owner. */
public final class Tasks implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Tasks.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(3);

    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /** Runs the work once. Interrupting the returned thread cancels it. */
    public Thread start(String name, Work work) {
        Thread thread = Thread.ofVirtual().name(name).unstarted(() -> run(work));
        threads.add(thread);
        thread.start();
        return thread;
    }

    private void run(Work work) {
        try {
            if (!closed) {
                work.run();
            }
        } catch (InterruptedException _) {
            log.atDebug().log("task canceled");
        } catch (RuntimeException e) {
            log.atError().setCause(e).log("task failed");
        } finally {
            threads.remove(Thread.currentThread());
        }
    }

    /** Interrupts all threads without waiting for them. Work that is started later does not run. */
    public void cancel() {
        closed = true;
        threads.forEach(Thread::interrupt);
    }

    /**
     * Cancels, and waits up to {@link #CLOSE_TIMEOUT} for the other threads to exit: an interrupted
     * thread goes on changing files until it next blocks.
     */
    @Override
    public void close() {
        cancel();
        long end = System.nanoTime() + CLOSE_TIMEOUT.toNanos();
        try {
            for (Thread thread : threads) {
                if (thread.isAlive()
                        && !thread.equals(Thread.currentThread())
                        && !thread.join(Duration.ofNanos(end - System.nanoTime()))) {
                    log.atWarn()
                            .addKeyValue("task", thread.getName())
                            .log("task did not stop in time");
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
