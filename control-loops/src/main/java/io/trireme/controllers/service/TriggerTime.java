package io.trireme.controllers.service;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.Service;
import io.trireme.api.pod.PodStates;
import io.trireme.api.pod.Timestamps;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * When the change happened that endpoints follow. Service proxies subtract it from their own time
 * to tell how long endpoints take to reach them (SLI "network programming latency").
 *
 * <p>Kubernetes remembers what it saw last; here the endpoints written last are that memory, so a
 * new leader goes on where the old one was.
 */
public final class TriggerTime {
    public static final String ANNOTATION = "endpoints.kubernetes.io/last-change-trigger-time";

    private TriggerTime() {}

    /**
     * The earliest of the changes that the endpoints don't show yet: a pod that became ready, or no
     * longer is. Empty when something else changed, such as a pod that goes.
     *
     * @param shown the readiness of each pod that the endpoints show, by uid; empty when the
     *     Service has none yet, whose creation is then the change
     */
    public static Optional<Instant> of(
            Service service, Iterable<Pod> pods, Optional<Map<String, Boolean>> shown) {
        if (shown.isEmpty()) {
            return Timestamps.parse(service.getMetadata().getCreationTimestamp());
        }
        Optional<Instant> earliest = Optional.empty();
        for (Pod pod : pods) {
            Boolean before = shown.get().get(pod.getMetadata().getUid());
            boolean appears = !PodStates.finished(pod) && !ServicePods.addresses(pod).isEmpty();
            boolean changed = before == null ? appears : before != PodStates.ready(pod);
            Optional<Instant> at =
                    PodStates.condition(pod, "Ready")
                            .map(PodCondition::getLastTransitionTime)
                            .flatMap(Timestamps::parse);
            if (changed && at.isPresent() && earliest.filter(at.get()::isAfter).isEmpty()) {
                earliest = at;
            }
        }
        return earliest;
    }

    /** The annotations with this time, or with none. */
    public static SortedMap<String, String> annotate(
            Map<String, String> annotations, Optional<Instant> time) {
        var annotated = new TreeMap<String, String>();
        if (annotations != null) {
            annotated.putAll(annotations);
        }
        annotated.remove(ANNOTATION);
        time.ifPresent(at -> annotated.put(ANNOTATION, Timestamps.format(at)));
        return annotated;
    }
}
