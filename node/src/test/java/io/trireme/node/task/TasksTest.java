package io.trireme.node.task;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

@Timeout(60)
final class TasksTest {
    private final Tasks tasks = new Tasks();
    private final CountDownLatch started = new CountDownLatch(1);

    @Test
    void closeReturnsOnlyAfterAnInterruptedTaskHasExited() throws Exception {
        Thread closer = Thread.currentThread();
        Thread task =
                tasks.start(
                        "slow-to-stop",
                        () -> {
                            started.countDown();
                            while (!Thread.currentThread().isInterrupted()
                                    || closer.getState() != Thread.State.TIMED_WAITING) {
                                Thread.onSpinWait();
                            }
                        });
        started.await();

        tasks.close();

        assertFalse(task.isAlive());
    }

    @Test
    void cancelDoesNotWait() throws Exception {
        var release = new CompletableFuture<Void>();
        Thread task =
                tasks.start(
                        "deaf",
                        () -> {
                            started.countDown();
                            release.join();
                        });
        started.await();

        tasks.cancel();

        assertTrue(task.isAlive());
        release.complete(null);
        task.join();
    }
}
