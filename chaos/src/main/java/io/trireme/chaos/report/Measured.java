package io.trireme.chaos.report;

/** A function of the cluster whose outage is measured. */
public enum Measured {
    WRITES,
    READS,
    CONTROLLERS,
    SCHEDULER,
    APPLICATION
}
