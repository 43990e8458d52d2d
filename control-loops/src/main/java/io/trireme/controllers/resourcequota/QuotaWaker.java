package io.trireme.controllers.resourcequota;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import io.trireme.api.GroupResource;
import io.trireme.api.pod.PodStates;
import io.trireme.api.quota.Recount;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.EventHandler;
import io.trireme.client.informer.Informer;
import io.trireme.client.queue.WorkQueue;
import io.trireme.controllers.device.DeviceClass;
import io.trireme.controllers.loop.Handlers;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Puts quotas on the queue when they, or what they count, have changed. */
record QuotaWaker(WorkQueue<ObjectKey> queue, Informer<ResourceQuota> quotas) {
    static final GroupResource PODS = new GroupResource("", "pods");
    static final GroupResource CLAIMS = new GroupResource("resource.k8s.io", "resourceclaims");

    /** Many changes are counted together: a count adds up all objects of a namespace. */
    private static final Duration BATCH = Duration.ofMillis(100);

    /** The limits that a quota sets. */
    static Set<String> limits(ResourceQuota quota) {
        Map<String, Quantity> hard = quota.getSpec().getHard();
        return hard == null ? Set.of() : hard.keySet();
    }

    /**
     * Hears of quotas, and of what the API server charges too: a count made before the cache had
     * the charge found nothing to give back.
     */
    EventHandler<ResourceQuota> ofQuotas() {
        return Handlers.of(
                quota -> queue.add(ObjectKey.of(quota)),
                (before, after) -> {
                    if (Objects.equals(before.getSpec(), after.getSpec())) {
                        addLater(after);
                    } else {
                        queue.add(ObjectKey.of(after));
                    }
                },
                quota -> queue.add(ObjectKey.of(quota)));
    }

    /** Hears of objects that come and go; what a change uses is the API server's to charge. */
    <T extends HasMetadata> EventHandler<T> ofObjects(GroupResource resource) {
        return Handlers.of(
                object -> wake(resource, object), (_, _) -> {}, object -> wake(resource, object));
    }

    /** Hears of pods that end, which frees what they used. */
    EventHandler<Pod> ofEndings() {
        return Handlers.of(
                _ -> {},
                (before, after) -> {
                    if (PodStates.finished(before) != PodStates.finished(after)) {
                        wake(PODS, after);
                    }
                },
                _ -> {});
    }

    /** A class names the extended resource that its claims count for. */
    EventHandler<DeviceClass> ofClasses() {
        return Handlers.of(_ -> wakeForClaims(), (_, _) -> wakeForClaims(), _ -> wakeForClaims());
    }

    private void wakeForClaims() {
        quotas.list().stream()
                .filter(quota -> Recount.counts(limits(quota), CLAIMS))
                .forEach(this::addLater);
    }

    private void wake(GroupResource resource, HasMetadata object) {
        String namespace = object.getMetadata().getNamespace();
        if (namespace == null) {
            return;
        }
        for (ResourceQuota quota : quotas.listNamespace(namespace)) {
            if (Recount.counts(limits(quota), resource)) {
                addLater(quota);
            }
        }
    }

    private void addLater(ResourceQuota quota) {
        queue.addAfter(ObjectKey.of(quota), BATCH);
    }
}
