package io.trireme.operations.settings;

/** A new or restored server has found cluster settings in its store, and must open again. */
public final class SettingsAdoptedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    SettingsAdoptedException() {
        super("the server has received the cluster settings");
    }
}
