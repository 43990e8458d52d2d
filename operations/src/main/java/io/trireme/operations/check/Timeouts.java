package io.trireme.operations.check;

import java.time.Duration;

/** The division of a node's time: its pods start, and then two calls run the probes. */
record Timeouts(Duration total) {
    static final Duration POLL_PERIOD = Duration.ofMillis(250);

    Duration start() {
        return total.dividedBy(2);
    }

    Duration call() {
        return total.dividedBy(4);
    }

    /**
     * The time for which a failure may be transient, as it is until a new Service has its rules.
     */
    Duration retries() {
        return total.dividedBy(8);
    }
}
