package io.trireme.chaos.report;

/** The result of a scenario or of a check. */
public enum Verdict {
    PASSED,
    FAILED,
    /** The scenario does not apply to the target, or its fault could not be caused. */
    NOT_RUN
}
