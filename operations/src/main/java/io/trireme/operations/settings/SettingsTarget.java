package io.trireme.operations.settings;

import io.trireme.config.ServerConfig;

import java.io.IOException;
import java.util.List;

/** The running server, as far as a change of settings concerns it. */
public interface SettingsTarget {
    /**
     * Gives a configuration and its files to the readers of a start. It changes nothing.
     *
     * @param changed the cluster settings that the change sets or unsets
     * @throws io.trireme.config.ConfigException if the server would not start with it
     */
    void validate(ServerConfig next, List<String> changed) throws IOException;

    /** Whether the key can take its value of a valid configuration without a restart. */
    boolean canApply(String key, ServerConfig next) throws IOException;

    void apply(String key, ServerConfig next);
}
