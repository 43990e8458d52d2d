package io.trireme.node.kubelet.staticpod;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.trireme.api.pod.PodOrigin;
import io.trireme.api.pod.PodStates;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.DeleteOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.ResourceClient;
import io.trireme.client.json.ObjectCodec;
import io.trireme.common.loop.Work;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The API objects that show a node's static pods. For one thread. */
public final class MirrorPods {
    private static final Logger log = LoggerFactory.getLogger(MirrorPods.class);

    private final ResourceClient<Pod> client;

    /** By pod, the last rejection that was logged. */
    private final Map<ObjectKey, String> rejections = new HashMap<>();

    public MirrorPods(ApiClient client) {
        this.client = client.resource(Pod.class);
    }

    /**
     * Deletes stale mirror pods and creates missing ones. A rejection holds up no other pod.
     *
     * @param staticPods with their latest status
     * @param stored the node's pods in the API
     */
    public void reconcile(List<Pod> staticPods, List<Pod> stored, Node node)
            throws InterruptedException {
        var missing = new ArrayList<>(staticPods);
        for (Pod mirror : stored) {
            if (PodOrigin.isMirror(mirror) && !missing.removeIf(pod -> shows(mirror, pod))) {
                attempt(
                        mirror,
                        () ->
                                client.delete(
                                        mirror, DeleteOptions.DEFAULT.withGracePeriodSeconds(0)));
            }
        }
        for (Pod pod : missing) {
            attempt(pod, () -> client.create(mirrorOf(pod, node)));
        }
        if (missing.isEmpty()) {
            rejections.clear();
        }
    }

    /** A terminal phase is final in the API, but a static pod runs again after a node shutdown. */
    private static boolean shows(Pod mirror, Pod pod) {
        return PodOrigin.nodeUid(mirror).equals(pod.getMetadata().getUid())
                && ObjectKey.of(mirror).equals(ObjectKey.of(pod))
                && !PodStates.terminating(mirror)
                && (!hasEnded(mirror) || hasEnded(pod));
    }

    private static boolean hasEnded(Pod pod) {
        return PodStates.finished(pod) || pod.getStatus().getReason() != null;
    }

    /** NodeRestriction requires the Node as the only owner and as the controller. */
    private static Pod mirrorOf(Pod pod, Node node) {
        Pod mirror = ObjectCodec.copy(pod);
        var owner = new OwnerReference();
        owner.setApiVersion("v1");
        owner.setKind("Node");
        owner.setName(node.getMetadata().getName());
        owner.setUid(node.getMetadata().getUid());
        owner.setController(true);
        mirror.getMetadata().setOwnerReferences(List.of(owner));
        mirror.getMetadata().getAnnotations().put(PodOrigin.MIRROR, pod.getMetadata().getUid());
        mirror.getMetadata().setUid(null);
        mirror.setStatus(new PodStatus());
        return mirror;
    }

    private void attempt(Pod pod, Work write) throws InterruptedException {
        try {
            write.run();
        } catch (ApiClientException e) {
            // A conflict comes from a cache that is behind, and its next event starts another pass.
            boolean stale = e.isConflict() || e.isAlreadyExists();
            if (!stale
                    && !e.getMessage().equals(rejections.put(ObjectKey.of(pod), e.getMessage()))) {
                log.atWarn()
                        .addKeyValue("pod", ObjectKey.of(pod))
                        .addKeyValue("reason", e.getMessage())
                        .log("cannot write a mirror pod; the static pod is not affected");
            }
        }
    }
}
