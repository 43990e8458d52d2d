package io.trireme.controllers.volumebinding;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.trireme.client.ObjectKey;
import io.trireme.client.ResourceClient;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.client.queue.WorkQueue;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.Handlers;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.Notice;
import io.trireme.controllers.loop.OwnerWrites;
import io.trireme.controllers.loop.QueueLoop;
import io.trireme.controllers.volume.VolumeStates;

import java.time.Duration;
import java.util.Optional;

/** Looks at claims and volumes one at a time. */
public final class VolumeBindingLoop {
    public static final String NAME = "persistentvolume-binder-controller";

    private static final String COMPONENT = "persistentvolume-controller";

    /** Events of claims that wait are told again and again, as in Kubernetes. */
    private static final Duration REMINDER = Duration.ofSeconds(15);

    private sealed interface Key {
        record Claim(ObjectKey key) implements Key {
            static Claim of(PersistentVolumeClaim claim) {
                return new Claim(ObjectKey.of(claim));
            }
        }

        record Volume(ObjectKey key) implements Key {
            static Volume of(PersistentVolume volume) {
                return new Volume(ObjectKey.of(volume));
            }
        }
    }

    private final VolumeCaches caches;
    private final BindingWriter writer;
    private final ResourceClient<PersistentVolume> volumes;
    private final ResourceClient<PersistentVolumeClaim> claims;
    private final WorkQueue<Key> queue;

    private VolumeBindingLoop(VolumeCaches caches, WorkQueue<Key> queue, LeaderTerm term) {
        this.caches = caches;
        this.writer = new BindingWriter(caches, term);
        this.volumes = term.client().resource(PersistentVolume.class);
        this.claims = term.client().resource(PersistentVolumeClaim.class);
        this.queue = queue;
    }

    /** The controller, watching from now on; it has one worker. */
    public static ControlLoop of(
            ClusterCaches shared, RequiredInformers informers, MetricRegistry metrics) {
        WorkQueue<Key> queue = QueueLoop.queue(NAME, metrics);
        var caches = VolumeCaches.of(shared, informers);
        caches.claims()
                .addHandler(
                        Handlers.each(claim -> {
                            queue.add(Key.Claim.of(claim));
                            caches.index()
                                    .madeFor(ObjectKey.of(claim))
                                    .forEach(volume -> queue.add(Key.Volume.of(volume)));
                        }));
        caches.volumes()
                .addHandler(
                        Handlers.each(volume -> {
                            queue.add(Key.Volume.of(volume));
                            wakeClaims(caches, queue, volume);
                        }));
        caches.classes()
                .addHandler(
                        Handlers.of(
                                added -> wakeClaims(caches, queue, added),
                                (_, after) -> wakeClaims(caches, queue, after),
                                _ -> {}));
        return QueueLoop.of(
                NAME,
                COMPONENT,
                1,
                queue,
                term -> new VolumeBindingLoop(caches, queue, term)::reconcile);
    }

    /** Those that name the volume or that it is for, and if it is free all that it may suit. */
    private static void wakeClaims(
            VolumeCaches caches, WorkQueue<Key> queue, PersistentVolume volume) {
        caches.claimsOf(volume).forEach(claim -> queue.add(Key.Claim.of(claim)));
        Optional<ObjectReference> owner = VolumeStates.claimOf(volume);
        if (owner.isPresent()) {
            queue.add(new Key.Claim(VolumeStates.key(owner.get())));
        } else if (VolumeStates.phase(volume).equals("Available")) {
            caches.waitingFor(VolumeStates.className(volume))
                    .forEach(claim -> queue.add(Key.Claim.of(claim)));
        }
    }

    private static void wakeClaims(VolumeCaches caches, WorkQueue<Key> queue, StorageClass one) {
        caches.waitingFor(one.getMetadata().getName())
                .forEach(claim -> queue.add(Key.Claim.of(claim)));
        if (VolumeStates.isDefault(one)) {
            caches.waitingFor("").forEach(claim -> queue.add(Key.Claim.of(claim)));
        }
    }

    private Optional<Duration> reconcile(Key key) throws InterruptedException {
        return switch (key) {
            case Key.Claim(var name) -> {
                Optional<PersistentVolumeClaim> claim = caches.claims().find(name);
                yield claim.isPresent() ? reconcile(claim.get()) : Optional.empty();
            }
            case Key.Volume(var name) -> {
                Optional<PersistentVolume> volume = caches.volumes().find(name);
                if (volume.isPresent()) {
                    reconcile(volume.get());
                }
                yield Optional.empty();
            }
        };
    }

    private Optional<Duration> reconcile(PersistentVolumeClaim claim) throws InterruptedException {
        ClaimBindingPlan plan = caches.around(claim);
        switch (plan.next(claim)) {
            case ClaimStep.Leave() -> {}
            case ClaimStep.Bind(var volume) -> writer.bind(volume, claim);
            case ClaimStep.AssignClass(var name) -> writer.assignClass(claim, name);
            case ClaimStep.Lose(var notice) -> {
                if (!VolumeStates.phase(claim).equals("Lost")) {
                    if (!sawCurrentVolume(plan, claim)) {
                        return Optional.of(OwnerWrites.CACHE_WAIT);
                    }
                    writer.tell(writer.phase(claim, "Lost"), notice);
                }
            }
            case ClaimStep.Wait(var notice) -> {
                PersistentVolumeClaim pending = writer.phase(claim, "Pending");
                notice.ifPresent(one -> writer.tell(pending, one));
                return notice.map(_ -> REMINDER);
            }
            case ClaimStep.Provision(var provisioner) -> {
                writer.provision(claim, provisioner);
                return Optional.of(REMINDER);
            }
        }
        return Optional.empty();
    }

    /**
     * Whether the plan saw the claim's volume as the server has it. A volume can reach the cache
     * after its claim, even during this call, and that must not be reported as lost data.
     */
    private boolean sawCurrentVolume(ClaimBindingPlan plan, PersistentVolumeClaim claim)
            throws InterruptedException {
        String name = VolumeStates.volumeOf(claim);
        return name.isEmpty()
                || version(volumes.find(ObjectKey.clusterScoped(name)))
                        .equals(version(plan.findVolume(claim)));
    }

    private static Optional<String> version(Optional<PersistentVolume> volume) {
        return volume.map(one -> one.getMetadata().getResourceVersion());
    }

    private void reconcile(PersistentVolume volume) throws InterruptedException {
        Optional<PersistentVolumeClaim> claim = claimOf(volume);
        switch (VolumeBindingPlan.next(volume, claim)) {
            case VolumeStep.Available() -> writer.phase(volume, "Available", "");
            case VolumeStep.Bound() -> writer.phase(volume, "Bound", "");
            case VolumeStep.Offer() -> claim.ifPresent(waiting -> queue.add(Key.Claim.of(waiting)));
            case VolumeStep.Unbind() -> writer.unbind(volume);
            case VolumeStep.Mismatch() -> tellMismatch(volume, claim.orElseThrow());
            case VolumeStep.Release(var failure) -> release(volume, failure);
        }
    }

    /**
     * The claim that a volume is for. Where the cache does not have it the server is asked, for a
     * volume must not be released because of late news.
     */
    private Optional<PersistentVolumeClaim> claimOf(PersistentVolume volume)
            throws InterruptedException {
        Optional<ObjectReference> reference = VolumeStates.claimOf(volume);
        if (reference.isEmpty()) {
            return Optional.empty();
        }
        ObjectKey key = VolumeStates.key(reference.get());
        Optional<PersistentVolumeClaim> cached =
                caches.claims().find(key).filter(claim -> VolumeStates.isFor(volume, claim));
        if (cached.isPresent() || isReleased(volume)) {
            return cached;
        }
        return claims.find(key).filter(claim -> VolumeStates.isFor(volume, claim));
    }

    private static boolean isReleased(PersistentVolume volume) {
        return VolumeStates.phase(volume).equals("Released")
                || VolumeStates.phase(volume).equals("Failed");
    }

    private void tellMismatch(PersistentVolume volume, PersistentVolumeClaim claim) {
        writer.tell(
                volume,
                Notice.warning(
                        "VolumeMismatch",
                        "Cannot bind PersistentVolume to requested PersistentVolumeClaim \""
                                + claim.getMetadata().getName()
                                + "\" due to incompatible volumeMode."));
        writer.tell(
                claim,
                Notice.warning(
                        "VolumeMismatch",
                        "Cannot bind PersistentVolume \""
                                + volume.getMetadata().getName()
                                + "\" to requested PersistentVolumeClaim due to incompatible"
                                + " volumeMode."));
    }

    /** A failure that was told already is not told again. */
    private void release(PersistentVolume volume, Optional<Notice> failure)
            throws InterruptedException {
        PersistentVolume released =
                isReleased(volume) ? volume : writer.phase(volume, "Released", "");
        if (failure.isPresent() && !VolumeStates.phase(released).equals("Failed")) {
            writer.tell(writer.phase(released, "Failed", failure.get().message()), failure.get());
        }
    }
}
