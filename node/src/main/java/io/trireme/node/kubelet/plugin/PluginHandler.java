package io.trireme.node.kubelet.plugin;

import java.nio.file.attribute.FileTime;
import java.util.List;

/** The part of the kubelet that uses plugins of one type. */
@FunctionalInterface
public interface PluginHandler {
    /**
     * A plugin as its registrar describes it.
     *
     * @param created orders the instances of a plugin that is being replaced
     */
    record Plugin(String name, List<String> versions, PluginSocket socket, FileTime created) {}

    /**
     * Returns the action that deregisters the plugin, which must not block.
     *
     * @throws RegistrationException if the plugin is not acceptable
     */
    Runnable register(Plugin plugin) throws InterruptedException;
}
