package io.trireme.machine.host;

import io.trireme.operations.Action;

import java.io.IOException;
import java.util.Map;

/** The part of a kind of operation that runs in a machine's own process. */
public interface HostExtension {
    /** The actions of its tasks at {@code HOST}, by name. */
    Map<String, Action> actions();

    /**
     * Runs every few seconds between tasks, also without a quorum and after a reboot.
     *
     * @return whether the process must stay, even if no operation is active
     */
    default boolean supervise() throws IOException, InterruptedException {
        return false;
    }
}
