package io.trireme.scheduler.plugins;

import io.trireme.scheduler.framework.PluginRegistry;

import java.util.List;

/** The registration of the built-in plugins. */
public final class DefaultPlugins {
    private DefaultPlugins() {}

    /** The plugins in Kubernetes' order, with their default weights. */
    public static PluginRegistry registry() {
        return new PluginRegistry(List.of());
    }
}
