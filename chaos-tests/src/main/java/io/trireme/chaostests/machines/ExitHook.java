package io.trireme.chaostests.machines;

import java.io.IOException;

/** Cleanup for a JVM that exits before a resource is closed, for example after Ctrl-C. */
public final class ExitHook {
    /** May run while another thread closes the same resource. */
    @FunctionalInterface
    public interface Cleanup {
        void run() throws IOException, InterruptedException;
    }

    private final Thread thread;

    /**
     * @param resource what is cleaned up, for the message if that fails
     */
    public ExitHook(String resource, Cleanup cleanup) {
        thread = new Thread(() -> runOrReport(resource, cleanup), "exit-hook");
    }

    private static void runOrReport(String resource, Cleanup cleanup) {
        try {
            cleanup.run();
        } catch (IOException | InterruptedException e) {
            System.err.println("could not remove " + resource + ": " + e);
        }
    }

    public void register() {
        Runtime.getRuntime().addShutdownHook(thread);
    }

    /** Does nothing once the JVM is exiting. */
    public void cancel() {
        try {
            Runtime.getRuntime().removeShutdownHook(thread);
        } catch (IllegalStateException _) {
            // The hook has started, and the JVM waits for it.
        }
    }
}
