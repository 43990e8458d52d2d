package io.trireme.operations.addons;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

final class ManifestBudgetTest {
    private static final long LARGEST = Bundle.TEXT_BYTES_MAX;

    private final ManifestBudget budget = new ManifestBudget(3 * LARGEST);
    private final AtomicLong held = new AtomicLong();
    private final AtomicLong heldMax = new AtomicLong();

    @Test
    void hundredOfTheLargestAddonsHoldOnlyTheBudgetAndTwoPasses() throws Exception {
        List<Worker> workers = Stream.generate(Worker::new).limit(100).toList();

        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var passes : threads.invokeAll(workers)) {
                assertEquals(20, passes.get());
            }
        }

        assertTrue(heldMax.get() <= 5 * LARGEST, heldMax + " bytes");
        assertEquals(3 * LARGEST, held.get());
    }

    @Test
    void stoppedWorkerLeavesItsShareToAnother() throws Exception {
        List<Worker> workers = Stream.generate(Worker::new).limit(4).toList();
        for (var worker : workers) {
            worker.call();
        }
        assertTrue(workers.getLast().mustUnpack());

        budget.release(workers.getFirst());
        workers.getLast().call();

        assertFalse(workers.getLast().mustUnpack());
    }

    private final class Worker implements ManifestBudget.Holder, Callable<Integer> {
        private long bytes;

        @Override
        public Integer call() throws InterruptedException {
            int passes = 0;
            while (passes < 20) {
                passes += budget.run(this, this::pass);
            }
            return passes;
        }

        private int pass() {
            heldMax.accumulateAndGet(held.addAndGet(LARGEST - bytes), Math::max);
            bytes = LARGEST;
            return 1;
        }

        @Override
        public boolean mustUnpack() {
            return bytes == 0;
        }

        @Override
        public long unpackedBytes() {
            return bytes;
        }

        @Override
        public void dropUnpacked() {
            held.addAndGet(-bytes);
            bytes = 0;
        }
    }
}
