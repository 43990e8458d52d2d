package io.trireme.controllers.daemonset;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.trireme.api.pod.Tolerations;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.EventHandler;
import io.trireme.client.informer.Informer;
import io.trireme.client.queue.WorkQueue;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.daemonset.DaemonPods.Place;

import java.util.Objects;

/** Wakes the DaemonSets in which a node has another place than before. */
record NodeChanges(Informer<DaemonSet> sets, Informer<Pod> pods, WorkQueue<ObjectKey> queue)
        implements EventHandler<Node> {
    @Override
    public void added(Node node) {
        for (DaemonSet set : sets.list()) {
            if (DaemonPods.place(DaemonPods.anywhere(set), node).start()) {
                queue.add(ObjectKey.of(set));
            }
        }
    }

    @Override
    public void updated(Node before, Node after) {
        boolean heartbeat =
                Objects.equals(before.getMetadata().getLabels(), after.getMetadata().getLabels())
                        && Tolerations.taints(before).equals(Tolerations.taints(after));
        if (heartbeat) {
            return;
        }
        for (DaemonSet set : sets.list()) {
            Pod anywhere = DaemonPods.anywhere(set);
            Place then = DaemonPods.place(anywhere, before);
            if (!then.equals(DaemonPods.place(anywhere, after))) {
                queue.add(ObjectKey.of(set));
            }
        }
    }

    /**
     * Pods that were bound to the node go by the pod garbage collector, and their end wakes the
     * set; those that were only meant for it are the set's to delete.
     */
    @Override
    public void deleted(Node node) {
        String name = node.getMetadata().getName();
        pods.byIndex(ClusterCaches.NODE, "").stream()
                .filter(pod -> DaemonPods.node(pod).filter(name::equals).isPresent())
                .forEach(pod -> DaemonPods.owner(pod).ifPresent(queue::add));
    }
}
