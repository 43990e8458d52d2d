package io.trireme.protection.archive;

import java.time.Duration;

/** A period on the monotonic clock, which no step of the wall clock moves. It begins as over. */
final class Countdown {
    private final Duration length;
    private volatile long endNanos = System.nanoTime();

    Countdown(Duration length) {
        this.length = length;
    }

    void restart() {
        endNanos = System.nanoTime() + length.toNanos();
    }

    void finish() {
        endNanos = System.nanoTime();
    }

    boolean isOver() {
        return System.nanoTime() - endNanos >= 0;
    }
}
