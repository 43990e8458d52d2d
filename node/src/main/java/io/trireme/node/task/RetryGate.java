package io.trireme.node.task;

import io.trireme.common.loop.Backoff;
import io.trireme.common.loop.Wakeup;

import java.time.Duration;

/** The back-off of a step that a loop would otherwise repeat on every pass. For one thread. */
public final class RetryGate {
    private final Backoff backoff;
    private final Wakeup loop;
    private Deadline opens = Deadline.now();

    public RetryGate(Duration pauseMax, Wakeup loop) {
        this.backoff = new Backoff(Duration.ofMillis(500), pauseMax);
        this.loop = loop;
    }

    /** Whether the step may run now. If not, the loop is woken when it may. */
    public boolean isOpen() {
        if (opens.passed()) {
            return true;
        }
        loop.signalAfter(opens.left());
        return false;
    }

    public void failed() {
        opens = Deadline.in(backoff.next());
        loop.signalAfter(opens.left());
    }

    /** The step succeeded, or its input changed. */
    public void reset() {
        backoff.reset();
        opens = Deadline.now();
    }
}
