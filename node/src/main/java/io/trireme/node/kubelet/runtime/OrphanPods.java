package io.trireme.node.kubelet.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.Lifecycle;
import io.fabric8.kubernetes.api.model.LifecycleHandler;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.trireme.client.json.ObjectCodec;
import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.pod.ContainerInstance;
import io.trireme.node.kubelet.pod.RuntimeLabels;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;

/**
 * The spec of a pod that was deleted while the agent was down, rebuilt from the runtime's labels.
 * It holds enough for a graceful termination.
 */
public final class OrphanPods {
    private OrphanPods() {}

    /** The pod's name and namespace are empty if the runtime holds nothing of it. */
    public static Pod rebuild(String uid, ContainerRuntime runtime, InstantSource clock)
            throws InterruptedException {
        var pod = new Pod();
        pod.setMetadata(new ObjectMeta());
        pod.setSpec(new PodSpec());
        pod.setStatus(new PodStatus());
        pod.getMetadata().setUid(uid);
        pod.getMetadata().setDeletionTimestamp(clock.instant().toString());
        var sandbox =
                runtime.sandboxes(Map.of(RuntimeLabels.POD_UID, uid)).stream()
                        .findFirst()
                        .orElse(Cri.PodSandbox.getDefaultInstance());
        pod.getMetadata().setName(sandbox.getMetadata().getName());
        pod.getMetadata().setNamespace(sandbox.getMetadata().getNamespace());
        var names = new HashSet<String>();
        var instances =
                new ArrayList<>(new PodObserver(runtime, clock, uid).observe().containers());
        instances.sort(Comparator.comparingLong(instance -> instance.status().getCreatedAt()));
        for (var instance : instances) {
            if (names.add(instance.name())) {
                add(pod.getSpec(), instance);
            }
        }
        return pod;
    }

    private static void add(PodSpec spec, ContainerInstance instance) {
        var container = new Container();
        container.setName(instance.name());
        instance.annotation(RuntimeLabels.PORTS)
                .map(json -> ObjectCodec.read(json.getBytes(UTF_8), ContainerPort[].class))
                .ifPresent(ports -> container.setPorts(List.of(ports)));
        container.setLifecycle(new Lifecycle());
        instance.annotation(RuntimeLabels.PRE_STOP)
                .map(json -> ObjectCodec.read(json.getBytes(UTF_8), LifecycleHandler.class))
                .ifPresent(container.getLifecycle()::setPreStop);
        instance.annotation(RuntimeLabels.GRACE_PERIOD)
                .map(Long::valueOf)
                .ifPresent(spec::setTerminationGracePeriodSeconds);
        if (instance.annotation(RuntimeLabels.SIDECAR).isPresent()) {
            container.setRestartPolicy("Always");
            spec.getInitContainers().add(container);
        } else {
            spec.getContainers().add(container);
        }
    }
}
