package io.trireme.controllers.statefulset;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.Informer;
import io.trireme.controllers.history.WorkloadCaches;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What the controller knows of the cluster.
 *
 * @param own sets with their pods and revisions
 * @param claims those written aren't waited for: each has a name of its own, so making one again is
 *     refused
 */
record StatefulSetCaches(WorkloadCaches<StatefulSet> own, Informer<PersistentVolumeClaim> claims) {
    /** The claims, by name, of the pods that a set has or creates in this step. */
    Map<String, PersistentVolumeClaim> claims(StatefulSet set, List<Pod> owned) {
        if (ClaimTemplates.templates(set).isEmpty()) {
            return Map.of();
        }
        Set<Long> ordinals = new TreeSet<>();
        owned.forEach(pod -> PodIdentity.ordinal(set, pod).ifPresent(ordinals::add));
        ordinals.addAll(StatefulSetState.stepOrdinals(set, ordinals));
        Map<String, PersistentVolumeClaim> found = new TreeMap<>();
        for (PersistentVolumeClaim template : ClaimTemplates.templates(set)) {
            for (long ordinal : ordinals) {
                String name = ClaimTemplates.name(set, template, ordinal);
                claims.find(new ObjectKey(set.getMetadata().getNamespace(), name))
                        .ifPresent(claim -> found.put(name, claim));
            }
        }
        return found;
    }
}
