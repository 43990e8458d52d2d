package io.trireme.controllers.localvolume;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.trireme.api.volume.LocalVolumeProtocol;
import io.trireme.client.ApiClientException;
import io.trireme.client.ObjectKey;
import io.trireme.client.ResourceClient;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.client.json.ObjectCodec;
import io.trireme.client.queue.WorkQueue;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.Handlers;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.QueueLoop;
import io.trireme.controllers.volume.VolumeStates;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Provisions and reclaims local volumes, and keeps their StorageClass. */
public final class LocalProvisionerLoop {
    public static final String NAME = "local-volume-provisioner-controller";

    /** Index of this provisioner's volumes by node. */
    private static final String LOCAL_NODE = "local-node";

    /** Index of the nodes that offer local volumes, under {@code true}. */
    private static final String OFFERING = "local-volumes";

    /** A claim that waits is checked again after this time. */
    private static final Duration REMINDER = Duration.ofSeconds(30);

    private sealed interface Key {
        record DefaultClass() implements Key {}

        record Claim(ObjectKey key) implements Key {}

        record OfNode(String name) implements Key {}
    }

    private record Caches(
            Informer<Node> nodes,
            Informer<PersistentVolumeClaim> claims,
            Informer<PersistentVolume> volumes,
            Informer<StorageClass> classes) {}

    private final Caches caches;
    private final LeaderTerm term;

    private LocalProvisionerLoop(Caches caches, LeaderTerm term) {
        this.caches = caches;
        this.term = term;
    }

    public static ControlLoop of(
            ClusterCaches shared, RequiredInformers informers, MetricRegistry metrics) {
        WorkQueue<Key> queue = QueueLoop.queue(NAME, metrics);
        var caches =
                new Caches(
                        shared.nodes(),
                        informers.informer(PersistentVolumeClaim.class),
                        informers.informer(PersistentVolume.class),
                        informers.informer(StorageClass.class));
        caches.volumes()
                .addIndex(LOCAL_NODE, volume -> LocalVolumePlan.findNode(volume).stream().toList());
        caches.nodes().addIndex(OFFERING, node -> offers(node) ? List.of("true") : List.of());
        caches.volumes()
                .addHandler(
                        Handlers.bothStates(volume ->
                                LocalVolumePlan.findNode(volume)
                                        .map(Key.OfNode::new)
                                        .ifPresent(queue::add)));
        Consumer<Node> wakeNode =
                node -> {
                    if (offers(node)) {
                        queue.add(new Key.DefaultClass());
                        queue.add(new Key.OfNode(node.getMetadata().getName()));
                    }
                };
        caches.nodes()
                .addHandler(
                        Handlers.of(
                                wakeNode,
                                (before, after) -> {
                                    if (!before.getMetadata()
                                            .getAnnotations()
                                            .equals(after.getMetadata().getAnnotations())) {
                                        wakeNode.accept(after);
                                    }
                                },
                                wakeNode));
        caches.claims()
                .addHandler(
                        Handlers.each(claim -> {
                            if (ProvisioningPlan.isRequested(claim)
                                    || ProvisioningPlan.wantsMore(claim)) {
                                queue.add(new Key.Claim(ObjectKey.of(claim)));
                            }
                        }));
        caches.classes().addHandler(Handlers.each(_ -> queue.add(new Key.DefaultClass())));
        return QueueLoop.of(
                NAME, 1, queue, term -> new LocalProvisionerLoop(caches, term)::reconcile);
    }

    private static boolean offers(Node node) {
        return VolumeStates.has(node, LocalVolumeProtocol.DIRECTORY);
    }

    private Optional<Duration> reconcile(Key key) throws InterruptedException {
        switch (key) {
            case Key.DefaultClass() -> syncClass();
            case Key.OfNode(var name) ->
                    new NodeVolumes(term)
                            .sync(
                                    caches.nodes().find(ObjectKey.clusterScoped(name)),
                                    caches.volumes().byIndex(LOCAL_NODE, name));
            case Key.Claim(var name) -> {
                var claim = caches.claims().find(name);
                if (claim.filter(ProvisioningPlan::isRequested).isPresent()) {
                    provision(claim.get());
                    return Optional.of(REMINDER);
                } else if (claim.filter(ProvisioningPlan::wantsMore).isPresent()) {
                    expand(claim.get());
                }
            }
        }
        return Optional.empty();
    }

    /** The class is the default only as long as no other class has been. */
    private void syncClass() throws InterruptedException {
        if (caches.nodes().byIndex(OFFERING, "true").isEmpty()) {
            return;
        }
        boolean otherDefault =
                caches.classes().list().stream()
                        .filter(other ->
                                !other.getMetadata().getName().equals(ProvisioningPlan.CLASS_NAME))
                        .anyMatch(VolumeStates::isDefault);
        var classes = term.client().resource(StorageClass.class);
        Optional<StorageClass> own =
                caches.classes().find(ObjectKey.clusterScoped(ProvisioningPlan.CLASS_NAME));
        if (own.isEmpty()) {
            var _ = create(classes, ProvisioningPlan.storageClass(!otherDefault));
        } else if (ProvisioningPlan.PROVISIONER.equals(own.get().getProvisioner())) {
            StorageClass changed = ObjectCodec.copy(own.get());
            if (otherDefault) {
                changed.getMetadata()
                        .getAnnotations()
                        .replace(VolumeStates.DEFAULT_CLASS, "true", "false");
            }
            if (changed.getAllowVolumeExpansion() == null) {
                changed.setAllowVolumeExpansion(true);
            }
            if (!changed.equals(own.get())) {
                var _ = classes.update(changed);
            }
        }
    }

    /** A directory has no size of its own, so only the numbers change. */
    private void expand(PersistentVolumeClaim claim) throws InterruptedException {
        Optional<PersistentVolume> volume =
                caches.volumes()
                        .find(ObjectKey.clusterScoped(VolumeStates.volumeOf(claim)))
                        .filter(found -> LocalVolumePlan.findNode(found).isPresent());
        if (volume.isEmpty()) {
            return;
        }
        PersistentVolume grown = ObjectCodec.copy(volume.get());
        if (VolumeStates.size(grown).compareTo(VolumeStates.size(claim)) < 0) {
            grown.getSpec()
                    .getCapacity()
                    .put("storage", claim.getSpec().getResources().getRequests().get("storage"));
            var _ = term.client().resource(PersistentVolume.class).update(grown);
        }
        PersistentVolumeClaim resized = ObjectCodec.copy(claim);
        resized.getStatus().setCapacity(grown.getSpec().getCapacity());
        var _ = term.client().resource(PersistentVolumeClaim.class).updateStatus(resized);
        term.events().normal(claim, "VolumeResizeSuccessful", "Resize volume succeeded");
    }

    private void provision(PersistentVolumeClaim claim) throws InterruptedException {
        String name = ProvisioningPlan.volumeName(claim);
        Optional<StorageClass> storageClass =
                caches.classes().find(ObjectKey.clusterScoped(VolumeStates.className(claim)));
        if (storageClass.isEmpty()
                || caches.volumes().find(ObjectKey.clusterScoped(name)).isPresent()) {
            return;
        }
        Optional<String> obstacle = ProvisioningPlan.findObstacle(claim, storageClass.get());
        if (obstacle.isPresent()) {
            reportFailure(claim, obstacle.get());
            return;
        }
        String node = VolumeStates.annotation(claim, VolumeStates.SELECTED_NODE).orElseThrow();
        Optional<String> path =
                caches.nodes()
                        .find(ObjectKey.clusterScoped(node))
                        .flatMap(found -> ProvisioningPlan.findPath(found, name));
        if (path.isEmpty()) {
            reportFailure(claim, "node " + node + " offers no local volumes");
            // This lets the scheduler choose again.
            PersistentVolumeClaim unplaced = ObjectCodec.copy(claim);
            unplaced.getMetadata().getAnnotations().remove(VolumeStates.SELECTED_NODE);
            var _ = term.client().resource(PersistentVolumeClaim.class).update(unplaced);
        } else if (create(
                term.client().resource(PersistentVolume.class),
                ProvisioningPlan.volume(claim, storageClass.get(), node, path.get()))) {
            term.events()
                    .normal(
                            claim,
                            "ProvisioningSucceeded",
                            "Successfully provisioned volume " + name);
        }
    }

    private void reportFailure(PersistentVolumeClaim claim, String problem) {
        term.events()
                .warning(
                        claim,
                        "ProvisioningFailed",
                        "failed to provision volume with StorageClass \"%s\": %s"
                                .formatted(VolumeStates.className(claim), problem));
    }

    /** Returns false if the object exists, which the cache did not show yet. */
    private static <T extends HasMetadata> boolean create(ResourceClient<T> client, T object)
            throws InterruptedException {
        try {
            var _ = client.create(object);
            return true;
        } catch (ApiClientException e) {
            if (e.isAlreadyExists()) {
                return false;
            }
            throw e;
        }
    }
}
