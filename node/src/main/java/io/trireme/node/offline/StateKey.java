package io.trireme.node.offline;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.text.Sha256;
import io.trireme.client.ObjectKey;
import io.trireme.client.ResourceType;
import io.trireme.node.loadbalancer.AnnouncedPool;

import java.util.Set;

/**
 * The name of one file of the saved state.
 *
 * @param id the API path of an object, that of a collection with its field selector, or a pod's uid
 */
record StateKey(String resource, String id) {
    static final String PODS = "pods";
    static final StateKey POOL = new StateKey("pool", AnnouncedPool.PATH);

    /** The load balancer pool holds the key of the address election. */
    static final Set<String> CONFIDENTIAL = Set.of("secrets", POOL.resource());

    static StateKey ofPod(Pod pod) {
        return new StateKey(PODS, pod.getMetadata().getUid());
    }

    static StateKey ofObject(Class<? extends HasMetadata> kind, String namespace, String name) {
        var type = ResourceType.of(kind);
        return new StateKey(type.resource(), type.objectPath(new ObjectKey(namespace, name), ""));
    }

    static StateKey ofCollection(Class<? extends HasMetadata> kind, String fieldSelector) {
        var type = ResourceType.of(kind);
        return new StateKey(type.resource(), type.collectionPath("") + "?" + fieldSelector);
    }

    boolean isConfidential() {
        return CONFIDENTIAL.contains(resource);
    }

    String fileName() {
        return resource + "-" + Sha256.hex(id).substring(0, 32) + StateFiles.SUFFIX;
    }
}
