package io.trireme.operations;

import io.trireme.config.admin.RejectedException;

import java.io.IOException;

/** The way in which a server or agent starts the process that runs a machine's tasks. */
public interface RunnerStarter {
    /** For a server that runs inside another program. */
    RunnerStarter EMBEDDED =
            _ -> {
                throw new RejectedException(
                        "it is embedded in another program, and cannot restart");
            };

    /**
     * Starts the runner unless it runs, and does not wait for it.
     *
     * @throws RejectedException with the fix, if the machine cannot have one
     */
    void start(String machine) throws IOException;

    /**
     * Whether all machines are part of a local cluster, so that any one's runner can be started.
     */
    default boolean isLocal() {
        return false;
    }
}
