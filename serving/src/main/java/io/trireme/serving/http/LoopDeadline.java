package io.trireme.serving.http;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.ScheduledFuture;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * What happens on an event loop if something else has not happened in time. It is the client's time
 * that is measured: the loop's own lateness does not count ({@link PauseAwareTimeout}), and what
 * had come when the time was over is read first. Used by the event loop alone.
 */
final class LoopDeadline {
    private final EventExecutor loop;
    private final PauseAwareTimeout patience;
    private final Runnable action;
    private ScheduledFuture<?> timer;
    private boolean renewed;

    private LoopDeadline(EventExecutor loop, Duration limit, Runnable action) {
        this.loop = loop;
        this.patience = new PauseAwareTimeout(limit);
        this.action = action;
    }

    static LoopDeadline start(EventExecutor loop, Duration limit, Runnable action) {
        var deadline = new LoopDeadline(loop, limit, action);
        deadline.awaitStep();
        return deadline;
    }

    private void awaitStep() {
        timer = loop.schedule(this::endStep, patience.stepNanos(), TimeUnit.NANOSECONDS);
    }

    private void endStep() {
        if (renewed) {
            renewed = false;
            patience.renew();
            awaitStep();
        } else if (patience.isOverAfterStep()) {
            timer = afterReading(loop, this::expire);
        } else {
            awaitStep();
        }
    }

    private void expire() {
        if (renewed) {
            endStep();
        } else {
            action.run();
        }
    }

    /** Starts the limit again at the end of the current step. */
    void renew() {
        renewed = true;
    }

    /** Runs an action when the loop has read once more from all its connections. */
    private static ScheduledFuture<?> afterReading(EventExecutor loop, Runnable action) {
        // What is scheduled while tasks run is looked for after the next round of I/O only.
        return loop.schedule(action, 0, TimeUnit.NANOSECONDS);
    }

    void cancel() {
        timer.cancel(false);
    }
}
