package io.trireme.controllers.attachdetach;

import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.trireme.api.volume.CsiVolumeId;
import io.trireme.client.ListOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.ResourceClient;
import io.trireme.client.informer.Informer;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The VolumeAttachments that may exist although the cache lacks them: those that this leader or an
 * earlier one has just created. Without them a volume could be attached to two nodes.
 */
final class UnseenAttachments {
    private static final int PAGE = 500;

    private final ResourceClient<VolumeAttachment> client;
    private final Informer<VolumeAttachment> cache;

    /** The nodes by attachment name. */
    private final Map<String, String> unseen = new ConcurrentHashMap<>();

    private volatile boolean listed;

    UnseenAttachments(ResourceClient<VolumeAttachment> client, Informer<VolumeAttachment> cache) {
        this.client = client;
        this.cache = cache;
    }

    /** Call it before the request, whose outcome may stay unknown. */
    void creating(CsiVolumeId volume, String node) {
        unseen.put(volume.attachmentName(node), node);
    }

    /**
     * Returns whether the cache lacks an attachment of the volume. If not, what is read from the
     * cache afterwards is complete.
     */
    boolean existFor(CsiVolumeId volume) throws InterruptedException {
        if (!listed) {
            listAll();
        }
        for (var entry : new TreeMap<>(unseen).entrySet()) {
            var key = ObjectKey.clusterScoped(entry.getKey());
            if (!volume.attachmentName(entry.getValue()).equals(entry.getKey())) {
                continue;
            }
            if (client.find(key).filter(this::isUnseen).isPresent()) {
                return true;
            }
            unseen.remove(entry.getKey());
        }
        return false;
    }

    private boolean isUnseen(VolumeAttachment stored) {
        return cache.find(ObjectKey.of(stored))
                .filter(cached ->
                        cached.getMetadata().getUid().equals(stored.getMetadata().getUid()))
                .isEmpty();
    }

    private void listAll() throws InterruptedException {
        String next = "";
        do {
            var page = client.list("", ListOptions.ALL.withPage(PAGE, next));
            for (VolumeAttachment attachment : page.items()) {
                if (isUnseen(attachment)) {
                    unseen.put(
                            attachment.getMetadata().getName(), attachment.getSpec().getNodeName());
                }
            }
            next = page.continueToken();
        } while (!next.isEmpty());
        listed = true;
    }
}
