package io.trireme.node.task;

import java.time.Duration;

/** The outcome of a part's recent attempts at its work. One thread reports, and any may read. */
public final class HealthTracker {
    private static final int CAUSE_CHARS_MAX = 600;

    public enum State {
        /** There has been no attempt yet. */
        UNKNOWN,
        HEALTHY,
        /** The last attempt failed. */
        FAILING,
        /** All attempts have failed for longer than the tolerance. */
        FAILED
    }

    /** A state, and the error of the last attempt if that failed. */
    public record Health(State state, String cause) {
        public boolean lastAttemptFailed() {
            return state == State.FAILING || state == State.FAILED;
        }
    }

    private final Duration tolerance;
    private Health last = new Health(State.UNKNOWN, "");
    private Deadline tolerated = Deadline.now();
    private Runnable listener = () -> {};

    public HealthTracker(Duration tolerance) {
        this.tolerance = tolerance;
    }

    /** Sets the listener for the first success or failure of a series. It must not block. */
    public synchronized void onChange(Runnable listener) {
        this.listener = listener;
    }

    public void succeeded() {
        report(new Health(State.HEALTHY, ""));
    }

    public void failed(String cause) {
        String line = cause.replaceAll("\\s+", " ");
        report(
                new Health(
                        State.FAILING,
                        line.substring(0, Math.min(line.length(), CAUSE_CHARS_MAX))));
    }

    public synchronized Health health() {
        return last.state() == State.FAILING && tolerated.passed()
                ? new Health(State.FAILED, last.cause())
                : last;
    }

    private synchronized void report(Health outcome) {
        boolean changed = outcome.state() != last.state();
        last = outcome;
        if (changed) {
            tolerated = Deadline.in(tolerance);
            listener.run();
        }
    }
}
