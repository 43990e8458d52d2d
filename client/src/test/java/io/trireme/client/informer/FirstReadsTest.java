package io.trireme.client.informer;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

class FirstReadsTest {
    @Test
    void informerProceedsWhenNoTurnEnds() throws Exception {
        var reads = new FirstReads(Duration.ofMillis(10));
        for (int i = 0; i < 3; i++) {
            reads.take();
        }

        assertNotNull(waitingFor(reads).get(1, TimeUnit.MINUTES));
    }

    @Test
    void informerKeepsWaitingWhileReadsSucceed() throws Exception {
        var stallMax = Duration.ofSeconds(2);
        var reads = new FirstReads(stallMax);
        var held = List.of(reads.take(), reads.take(), reads.take());
        var next = waitingFor(reads);
        long began = System.nanoTime();
        var last = waitingFor(reads);

        held.getFirst().finish();

        next.get();
        last.get();
        assertTrue(System.nanoTime() - began >= 2 * stallMax.toNanos());
    }

    private static FutureTask<FirstReads.Turn> waitingFor(FirstReads reads) {
        var turn = new FutureTask<>(reads::take);
        var thread = Thread.ofPlatform().start(turn);
        await().pollInterval(Duration.ofMillis(1))
                .until(() -> thread.getState() != Thread.State.RUNNABLE);
        return turn;
    }
}
