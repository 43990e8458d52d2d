package io.trireme.controllers.service;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.trireme.api.pod.PodStates;
import io.trireme.client.ObjectKey;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.loop.Handlers;
import io.trireme.controllers.workload.MovingPods;

import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/** Tells which Services a change of a pod concerns. */
public final class ServiceWakeups {
    private ServiceWakeups() {}

    /** From now on calls for each Service whose endpoints a change of a pod may change. */
    public static void onPods(ClusterCaches caches, Consumer<ObjectKey> wake) {
        caches.pods()
                .addHandler(
                        Handlers.of(
                                pod -> each(caches, pod, wake),
                                (before, after) -> {
                                    if (!facts(before).equals(facts(after))) {
                                        each(caches, before, wake);
                                        each(caches, after, wake);
                                    }
                                },
                                pod -> each(caches, pod, wake)));
    }

    /** Calls for each Service that selects a pod on this node. */
    public static void ofNode(ClusterCaches caches, String node, Consumer<ObjectKey> wake) {
        caches.pods().byIndex(ClusterCaches.NODE, node).forEach(pod -> each(caches, pod, wake));
    }

    private static void each(ClusterCaches caches, Pod pod, Consumer<ObjectKey> wake) {
        for (Service service : caches.services().listNamespace(pod.getMetadata().getNamespace())) {
            if (Services.selects(service, pod)) {
                wake.accept(ObjectKey.of(service));
            }
        }
    }

    /** All of a pod that endpoints show. Most changes of a pod change none of it. */
    private static List<Object> facts(Pod pod) {
        return Arrays.asList(
                pod.getMetadata().getUid(),
                pod.getMetadata().getLabels(),
                MovingPods.isLeaving(pod),
                PodStates.finished(pod),
                PodStates.ready(pod),
                ServicePods.addresses(pod),
                PodStates.node(pod),
                pod.getSpec().getHostname(),
                pod.getSpec().getSubdomain());
    }
}
