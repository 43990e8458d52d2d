package io.trireme.node.kubelet.worker;

import io.trireme.client.events.EventRecorder;
import io.trireme.node.NodeContext;
import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.kubelet.KubeletConfig;
import io.trireme.node.kubelet.cgroup.PodCgroups;
import io.trireme.node.kubelet.config.ContainerConfigs;
import io.trireme.node.kubelet.device.DeviceManager;
import io.trireme.node.kubelet.env.ContainerEnvironment;
import io.trireme.node.kubelet.fence.NodeFence;
import io.trireme.node.kubelet.image.ImagePuller;
import io.trireme.node.kubelet.pod.HugePages;
import io.trireme.node.kubelet.pod.PodContainer;
import io.trireme.node.kubelet.probe.Checks;
import io.trireme.node.kubelet.reference.ReferencedObjects;
import io.trireme.node.kubelet.runtime.RuntimeMonitor;
import io.trireme.node.kubelet.volume.VolumeManager;
import io.trireme.node.network.NetworkGate;

/** The services that all pod workers share. */
record WorkerParts(
        KubeletConfig config,
        NodeContext context,
        ContainerRuntime runtime,
        RuntimeMonitor monitor,
        PodAdmission admission,
        ReferencedObjects references,
        VolumeManager volumes,
        DeviceManager devices,
        HugePages hugePages,
        UserNamespaces users,
        ContainerEnvironment environment,
        ContainerConfigs containerConfigs,
        PodCgroups cgroups,
        PodFiles files,
        ImagePuller puller,
        Checks checks,
        PodStatusWriter statusWriter,
        NetworkGate network,
        NodeFence fence) {

    EventRecorder events() {
        return context.events();
    }

    EventRecorder events(PodContainer container) {
        return context.events().forField(container.fieldPath());
    }
}
