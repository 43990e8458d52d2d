package io.trireme.scheduler.plugins;

import static io.trireme.scheduler.framework.PluginRegistry.plugin;

import io.trireme.scheduler.framework.PluginRegistry;
import io.trireme.scheduler.plugins.balancedallocation.NodeResourcesBalancedAllocation;
import io.trireme.scheduler.plugins.defaultbinder.DefaultBinder;
import io.trireme.scheduler.plugins.defaultpreemption.DefaultPreemption;
import io.trireme.scheduler.plugins.dynamicresources.DynamicResources;
import io.trireme.scheduler.plugins.imagelocality.ImageLocality;
import io.trireme.scheduler.plugins.interpodaffinity.InterPodAffinity;
import io.trireme.scheduler.plugins.nodeaffinity.NodeAffinity;
import io.trireme.scheduler.plugins.nodedeclaredfeatures.NodeDeclaredFeatures;
import io.trireme.scheduler.plugins.nodename.NodeName;
import io.trireme.scheduler.plugins.nodeports.NodePorts;
import io.trireme.scheduler.plugins.noderesourcesfit.NodeResourcesFit;
import io.trireme.scheduler.plugins.nodeunschedulable.NodeUnschedulable;
import io.trireme.scheduler.plugins.nodevolumelimits.NodeVolumeLimits;
import io.trireme.scheduler.plugins.podtopologyspread.PodTopologySpread;
import io.trireme.scheduler.plugins.prioritysort.PrioritySort;
import io.trireme.scheduler.plugins.schedulinggates.SchedulingGates;
import io.trireme.scheduler.plugins.tainttoleration.TaintToleration;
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
                        plugin(SchedulingGates.class, (_, _) -> new SchedulingGates()),
                        plugin(PrioritySort.class, (_, _) -> new PrioritySort()),
                        plugin(NodeUnschedulable.class, (_, _) -> new NodeUnschedulable()),
                        plugin(NodeName.class, (_, _) -> new NodeName()),
                        plugin(TaintToleration.class, 3, (_, _) -> new TaintToleration()),
                        plugin(NodeAffinity.class, 2, (args, _) -> new NodeAffinity(args)),
                        plugin(NodePorts.class, (_, _) -> new NodePorts()),
                        plugin(NodeResourcesFit.class, NodeResourcesFit::new),
                        plugin(
                                VolumeRestrictions.class,
                                (_, handle) -> new VolumeRestrictions(handle)),
                        plugin(NodeVolumeLimits.class, (_, handle) -> new NodeVolumeLimits(handle)),
                        plugin(VolumeBinding.class, VolumeBinding::new),
                        plugin(VolumeZone.class, (_, handle) -> new VolumeZone(handle)),
                        plugin(PodTopologySpread.class, 2, PodTopologySpread::new),
                        plugin(InterPodAffinity.class, 2, InterPodAffinity::new),
                        plugin(DynamicResources.class, 2, DynamicResources::new),
                        plugin(DefaultPreemption.class, DefaultPreemption::new),
                        plugin(
                                NodeResourcesBalancedAllocation.class,
                                (args, _) -> new NodeResourcesBalancedAllocation(args)),
                        plugin(ImageLocality.class, (_, handle) -> new ImageLocality(handle)),
                        plugin(DefaultBinder.class, (_, handle) -> new DefaultBinder(handle)),
                        plugin(NodeDeclaredFeatures.class, (_, _) -> new NodeDeclaredFeatures())));
    }
}
