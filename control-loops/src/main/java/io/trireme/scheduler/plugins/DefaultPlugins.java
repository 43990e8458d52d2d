package io.trireme.scheduler.plugins;

import static io.trireme.scheduler.framework.PluginRegistry.plugin;

import io.trireme.scheduler.framework.PluginRegistry;
import io.trireme.scheduler.plugins.defaultpreemption.DefaultPreemption;
import io.trireme.scheduler.plugins.dynamicresources.DynamicResources;
import io.trireme.scheduler.plugins.nodevolumelimits.NodeVolumeLimits;
import io.trireme.scheduler.plugins.volumebinding.VolumeBinding;
import io.trireme.scheduler.plugins.volumerestrictions.VolumeRestrictions;
import io.trireme.scheduler.plugins.volumezone.VolumeZone;

import java.util.List;

/** The registration of the built-in plugins. */
public final class DefaultPlugins {
    private DefaultPlugins() {}

    /** The plugins in Kubernetes' order, with their default weights. */
    public static PluginRegistry registry() {
        return new PluginRegistry(
                List.of(
                        plugin(
                                VolumeRestrictions.class,
                                (_, handle) -> new VolumeRestrictions(handle)),
                        plugin(NodeVolumeLimits.class, (_, handle) -> new NodeVolumeLimits(handle)),
                        plugin(VolumeBinding.class, VolumeBinding::new),
                        plugin(VolumeZone.class, (_, handle) -> new VolumeZone(handle)),
                        plugin(DynamicResources.class, (_, _) -> new DynamicResources()),
                        plugin(DefaultPreemption.class, DefaultPreemption::new)));
    }
}
