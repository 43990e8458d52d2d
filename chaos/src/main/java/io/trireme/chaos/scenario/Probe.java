package io.trireme.chaos.scenario;

/** One attempt to use a function of the cluster. A scenario's context repeats it on a thread. */
public interface Probe {
    /** Returns when the function has worked. Any unchecked exception counts as a failed request. */
    void attempt() throws InterruptedException;
}
