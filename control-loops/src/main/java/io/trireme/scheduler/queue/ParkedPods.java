package io.trireme.scheduler.queue;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.scheduler.framework.ClusterEvent;
import io.trireme.scheduler.framework.QueueingHint;
import io.trireme.scheduler.framework.SchedulerObserver;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;

/** The unschedulable and gated pods, indexed by the plugins that rejected them. */
final class ParkedPods {
    private static final Logger log = LoggerFactory.getLogger(ParkedPods.class);

    private record Rejector(QueuePlugins profile, String plugin) {}

    private final SchedulerObserver observer;
    private final SequencedSet<QueuedPod> oldestFirst = new LinkedHashSet<>();
    private final Map<Rejector, Set<QueuedPod>> byRejector = new LinkedHashMap<>();

    ParkedPods(SchedulerObserver observer) {
        this.observer = observer;
    }

    void add(QueuedPod pod) {
        oldestFirst.add(pod);
        for (String plugin : pod.rejectedBy) {
            byRejector
                    .computeIfAbsent(new Rejector(pod.profile, plugin), _ -> new LinkedHashSet<>())
                    .add(pod);
            observer.unschedulablePodsChanged(pod.profile.profileName(), plugin, 1);
        }
    }

    void remove(QueuedPod pod) {
        oldestFirst.remove(pod);
        for (String plugin : pod.rejectedBy) {
            byRejector.get(new Rejector(pod.profile, plugin)).remove(pod);
            observer.unschedulablePodsChanged(pod.profile.profileName(), plugin, -1);
        }
    }

    int size() {
        return oldestFirst.size();
    }

    Optional<QueuedPod> oldest() {
        return oldestFirst.isEmpty() ? Optional.empty() : Optional.of(oldestFirst.getFirst());
    }

    /** Only the pods of plugins with a hint for this kind of event are examined. */
    Collection<QueuedPod> helpedBy(ClusterEvent<?> event) {
        if (oldestFirst.isEmpty()) {
            return List.of();
        }
        var helped = new LinkedHashSet<QueuedPod>();
        if (event.kind() == Node.class && event.action() == ClusterEvent.Action.ADD) {
            oldestFirst.stream()
                    .filter(pod -> pod.place == QueuedPod.Place.UNSCHEDULABLE)
                    .forEach(helped::add);
        }
        byRejector.forEach((rejector, pods) -> {
            for (QueueingHint<?> hint : rejector.profile.queueingHints(rejector.plugin)) {
                if (hint.covers(event)) {
                    pods.stream().filter(pod -> requeues(hint, pod, event)).forEach(helped::add);
                }
            }
        });
        return helped;
    }

    private static boolean requeues(QueueingHint<?> hint, QueuedPod pod, ClusterEvent<?> event) {
        try {
            return hint.requeues(pod.pod, event);
        } catch (RuntimeException e) {
            log.atError()
                    .addKeyValue("pod", pod.pod.key())
                    .setCause(e)
                    .log("queueing hint failed, retrying the pod");
            return true;
        }
    }
}
