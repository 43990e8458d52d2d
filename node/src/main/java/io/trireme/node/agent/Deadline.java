package io.trireme.node.agent;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** A point on the monotonic clock at which a retry loop gives up. */
record Deadline(long nanos) {
    static Deadline after(Duration timeout) {
        return new Deadline(System.nanoTime() + timeout.toNanos());
    }

    boolean hasPassed() {
        return System.nanoTime() - nanos >= 0;
    }

    /** Sleeps for a pause, but not past the deadline. */
    void sleep(Duration pause) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(Math.min(pause.toNanos(), nanos - System.nanoTime()));
    }
}
