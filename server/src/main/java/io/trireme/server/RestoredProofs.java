package io.trireme.server;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.trireme.api.GroupResource;
import io.trireme.api.pod.FencedPods;
import io.trireme.api.volume.CsiVolumeId;
import io.trireme.apiserver.registry.cache.StorageKeys;
import io.trireme.apiserver.registry.object.Attached;
import io.trireme.apiserver.registry.object.ObjectStorage;
import io.trireme.apiserver.registry.object.StoredObject;
import io.trireme.apiserver.registry.object.Trees;
import io.trireme.client.json.ObjectCodec;
import io.trireme.client.lease.FenceDeclaration;
import io.trireme.controllers.fence.Revocations;
import io.trireme.controllers.volume.FencedVolumes;
import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.Store;
import io.trireme.store.StoreException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The proofs for a fenced failover that a restore or a recovery has brought back. They may have
 * become false in the lost history, so they are withdrawn before any controller starts. A node that
 * runs writes its own again, which makes every step safe to repeat.
 *
 * <p>The writes go to the store, because an admission webhook may not be running yet.
 */
final class RestoredProofs {
    private static final Logger log = LoggerFactory.getLogger(RestoredProofs.class);
    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final String LEASES =
            StorageKeys.prefix(
                    new GroupResource("coordination.k8s.io", "leases"), "kube-node-lease");
    private static final String ATTACHMENTS =
            StorageKeys.prefix(new GroupResource("storage.k8s.io", "volumeattachments"));
    private static final String VOLUMES =
            StorageKeys.prefix(new GroupResource("", "persistentvolumes"));
    private static final String NODES = StorageKeys.prefix(new GroupResource("", "nodes"));

    private final ObjectStorage storage;

    /**
     * @param store decrypts what it reads
     */
    RestoredProofs(Store store) {
        this.storage = new ObjectStorage(store, () -> {});
    }

    /** Waits for the store as long as it takes. */
    void withdrawIf(BooleanSupplier restored) throws InterruptedException {
        while (true) {
            try {
                if (restored.getAsBoolean()) {
                    list(LEASES).forEach(lease -> withdrawDeclaration(lease.tree()));
                    list(ATTACHMENTS).forEach(attachment -> withdrawRelease(attachment.tree()));
                }
                return;
            } catch (StoreException e) {
                log.atWarn()
                        .addKeyValue("reason", e.getMessage())
                        .log(
                                "cannot withdraw the restored proofs of fenced pods; the controllers wait");
                Thread.sleep(RETRY);
            }
        }
    }

    private void withdrawDeclaration(JsonNode listed) {
        if (FenceDeclaration.of(ObjectCodec.fromTree(listed, Lease.class)).isEmpty()) {
            return;
        }
        update(
                LEASES + name(listed),
                stored -> {
                    Lease lease = ObjectCodec.fromTree(stored, Lease.class);
                    Revocations.markRestored(lease);
                    stored.withObject("/metadata")
                            .set(
                                    "annotations",
                                    ObjectCodec.toTree(lease.getMetadata().getAnnotations()));
                });
        update(NODES + name(listed), RestoredProofs::removeOutOfService);
    }

    /** Other attachments have no fenced pod, or a driver whose detach is a new proof. */
    private void withdrawRelease(JsonNode attachment) {
        if (!attachment.at("/metadata/annotations").has(FencedVolumes.NEEDS_PROOF)) {
            return;
        }
        update(
                ATTACHMENTS + name(attachment),
                stored ->
                        stored.withObject("/metadata/annotations").remove(FencedVolumes.RELEASED));
        String source = attachment.at("/spec/source/persistentVolumeName").asString("");
        Optional<CsiVolumeId> volume =
                storage.read(Bytes.utf8(VOLUMES + source))
                        .flatMap(found -> found.tree().path("spec").optional("csi"))
                        .map(csi ->
                                new CsiVolumeId(
                                        csi.path("driver").asString(""),
                                        csi.path("volumeHandle").asString("")));
        update(
                NODES + attachment.at("/spec/nodeName").asString(""),
                node -> {
                    removeOutOfService(node);
                    volume.ifPresent(id -> reportInUse(node, id.uniqueName()));
                });
    }

    /** An operator's taint goes too: the machine may have been started since. */
    private static void removeOutOfService(ObjectNode node) {
        if (node.at("/spec/taints") instanceof ArrayNode taints) {
            taints.removeIf(
                    taint -> taint.path("key").asString("").equals(FencedPods.OUT_OF_SERVICE));
            if (taints.isEmpty()) {
                node.withObject("/spec").remove("taints");
            }
        }
    }

    private static void reportInUse(ObjectNode node, String volume) {
        ArrayNode inUse = node.withArray("/status/volumesInUse");
        if (inUse.valueStream().map(JsonNode::asString).noneMatch(volume::equals)) {
            inUse.add(volume);
        }
    }

    private List<StoredObject> list(String prefix) {
        return storage.read(KeyRange.prefix(Bytes.utf8(prefix)));
    }

    private void update(String path, Consumer<ObjectNode> change) {
        Bytes key = Bytes.utf8(path);
        for (var stored = storage.read(key); stored.isPresent(); stored = storage.read(key)) {
            ObjectNode object = stored.get().tree();
            change.accept(object);
            if (object.equals(stored.get().tree())) {
                return;
            }
            var outcome =
                    storage.put(
                            key,
                            stored.get().revision(),
                            Trees.stored(object),
                            Attached.NOTHING,
                            Optional.empty(),
                            () -> true);
            if (outcome instanceof ObjectStorage.Outcome.Committed) {
                log.atInfo().addKeyValue("key", path).log("restored proof withdrawn");
                return;
            }
        }
    }

    private static String name(JsonNode object) {
        return object.at("/metadata/name").asString("");
    }
}
