package io.trireme.scheduler.framework;

/** An assumed pod that waits for Permit plugins. Any thread may decide on it. */
public interface WaitingPod {
    /** The pod proceeds once every plugin that made it wait has allowed it. */
    void allow(String plugin);

    /** Returns false if the wait was over already. */
    boolean reject(String plugin, String message);
}
