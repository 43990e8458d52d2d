package io.trireme.scheduler.framework;

/** An assumed pod that waits for Permit or PreBind plugins. Any thread may decide on it. */
public interface WaitingPod {
    /** The pod proceeds once every plugin that made it wait has allowed it. */
    void allow(String plugin);

    /**
     * Ends the attempt and interrupts PreBind. Returns false if it is too late to stop the binding.
     */
    boolean reject(String plugin, String message);
}
