package io.trireme.scheduler.plugins.volumebinding;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.trireme.client.ApiClient;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.Informer;
import io.trireme.controllers.volume.VolumeStates;
import io.trireme.scheduler.framework.Status;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The PreBind of one pod: writes its bindings, and waits until its claims are bound. */
record VolumeBinder(ApiClient client, VolumeCaches caches, Bindings bindings) {
    private static final Duration POLL_MIN = Duration.ofMillis(10);
    private static final Duration POLL_MAX = Duration.ofMillis(250);
    private static final Duration CACHE_WAIT_MAX = Duration.ofSeconds(30);
    private static final Status PENDING = new Status(Status.Code.WAIT, List.of(), "");

    Status bind(Duration timeout) throws InterruptedException {
        long start = System.nanoTime();
        write(PersistentVolume.class, bindings.volumes(), caches.index().volumes());
        write(PersistentVolumeClaim.class, bindings.claims(), caches.claims());
        Duration pause = POLL_MIN;
        while (true) {
            Status status = progress();
            if (status.code() != Status.Code.WAIT) {
                return status;
            }
            if (Duration.ofNanos(System.nanoTime() - start).compareTo(timeout) >= 0) {
                return failure("context deadline exceeded");
            }
            Thread.sleep(pause);
            pause = Collections.min(List.of(pause.multipliedBy(2), POLL_MAX));
        }
    }

    private <T extends HasMetadata> void write(Class<T> type, List<T> objects, Informer<T> cache)
            throws InterruptedException {
        for (T object : objects) {
            T written = client.resource(type).update(object);
            if (!cache.awaitRevision(written.getMetadata().getResourceVersion(), CACHE_WAIT_MAX)) {
                throw new IllegalStateException(
                        "timed out waiting for the " + type.getSimpleName() + " cache");
            }
        }
    }

    /** The first failure; otherwise success once all claims are bound. */
    private Status progress() {
        List<Status> all =
                Stream.concat(
                                bindings.volumes().stream().map(this::progress),
                                bindings.claims().stream().map(this::progress))
                        .toList();
        return all.stream()
                .filter(status -> status.code() == Status.Code.ERROR)
                .findFirst()
                .orElse(all.contains(PENDING) ? PENDING : Status.SUCCESS);
    }

    private Status progress(PersistentVolume reserved) {
        var reference = reserved.getSpec().getClaimRef();
        boolean stillReserved =
                caches.index()
                        .volumes()
                        .find(ObjectKey.of(reserved))
                        .flatMap(VolumeStates::claimOf)
                        .filter(one -> reference.getUid().equals(one.getUid()))
                        .isPresent();
        return stillReserved
                ? progress(VolumeStates.key(reference), reference.getUid(), false)
                : failure("ClaimRef got reset for pv \"" + reserved.getMetadata().getName() + '"');
    }

    private Status progress(PersistentVolumeClaim provisioned) {
        return progress(ObjectKey.of(provisioned), provisioned.getMetadata().getUid(), true);
    }

    private Status progress(ObjectKey key, String uid, boolean provisioned) {
        String node = bindings.node().getMetadata().getName();
        Optional<PersistentVolumeClaim> found =
                caches.claims().find(key).filter(one -> uid.equals(one.getMetadata().getUid()));
        if (found.isEmpty()) {
            return failure("persistentvolumeclaim \"" + key.name() + "\" not found");
        }
        PersistentVolumeClaim claim = found.get();
        // A provisioner that gives up on the node removes the annotation.
        if (provisioned
                && !VolumeStates.annotation(claim, VolumeStates.SELECTED_NODE)
                        .equals(Optional.of(node))) {
            return failure("provisioning failed for PVC \"" + key.name() + '"');
        }
        Optional<PersistentVolume> volume = caches.index().of(claim);
        if (volume.isEmpty() || !VolumeStates.isBound(claim)) {
            return PENDING;
        }
        return PodVolumes.reaches(bindings.node(), volume.get())
                ? Status.SUCCESS
                : failure(
                        "pv \"%s\" node affinity doesn't match node \"%s\": no matching NodeSelectorTerms"
                                .formatted(VolumeStates.volumeOf(claim), node));
    }

    private static Status failure(String reason) {
        return Status.error("binding volumes: " + reason);
    }
}
