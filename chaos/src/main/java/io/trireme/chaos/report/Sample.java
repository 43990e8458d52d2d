package io.trireme.chaos.report;

import java.time.Duration;

/**
 * One request of the workload.
 *
 * @param start since the start of the scenario
 * @param latency until the response or the error
 */
public record Sample(Measured of, Duration start, Duration latency, Status status) {
    /** The outcome of a request. */
    public enum Status {
        OK,
        /** The request had no effect. */
        FAILED,
        /** A write that may or may not have been applied. */
        UNKNOWN
    }
}
