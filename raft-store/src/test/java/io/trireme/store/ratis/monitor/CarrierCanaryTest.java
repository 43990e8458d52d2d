package io.trireme.store.ratis.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.util.ArrayDeque;

final class CarrierCanaryTest {
    private final ArrayDeque<Runnable> queue = new ArrayDeque<>();
    private final CarrierCanary canary = new CarrierCanary(queue::add, queue::size);

    @Test
    void stallGrowsUntilTheCanaryRuns() {
        assertEquals(0, canary.step(250));
        assertEquals(250, canary.step(250));
        queue.add(() -> {});
        assertEquals(500, canary.step(250));

        queue.getFirst().run();

        assertEquals(0, canary.step(250));
    }

    @Test
    void otherThreadsThatOvertakeTheCanaryAreProgress() {
        canary.step(250);
        queue.add(() -> {});
        assertEquals(250, canary.step(250));

        queue.removeLast().run();

        assertEquals(0, canary.step(250));
        assertEquals(250, canary.step(250));
    }
}
