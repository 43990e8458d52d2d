package io.trireme.node.kubelet.volume;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class BlockingTest {
    @Test
    void interruptAbandonsAReadThatHangs() {
        var deadServer = new Semaphore(0);
        Thread caller = Thread.currentThread();
        try {
            assertThrows(
                    InterruptedException.class,
                    () ->
                            Blocking.read(() -> {
                                caller.interrupt();
                                deadServer.acquireUninterruptibly();
                                return 0;
                            }));
        } finally {
            deadServer.release();
        }
    }

    @Test
    void interruptReachesAChangeAndItsEndIsAwaited() throws IOException {
        var canceled = new AtomicBoolean();
        Thread caller = Thread.currentThread();

        Blocking.run(() -> {
            caller.interrupt();
            try {
                new Semaphore(0).acquire();
            } catch (InterruptedException _) {
                canceled.set(true);
            }
        });

        assertTrue(Thread.interrupted());
        assertTrue(canceled.get());
    }
}
