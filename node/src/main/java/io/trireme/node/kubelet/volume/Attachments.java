package io.trireme.node.kubelet.volume;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.trireme.api.volume.CsiVolumeId;
import io.trireme.client.ApiClientException;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.client.ResourceClient;
import io.trireme.client.informer.Informer;
import io.trireme.client.json.ObjectCodec;
import io.trireme.common.loop.BackgroundLoop;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.NodeContext;
import io.trireme.node.task.Deadline;
import io.trireme.node.task.Tasks;

import tools.jackson.databind.node.JsonNodeFactory;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * The node's side of the protocol with the attach/detach controller. A volume is mounted only after
 * one version of the Node has shown it both in use and attached. The controller takes it from
 * {@code volumesAttached} only in a version in which it is not in use.
 */
final class Attachments implements AutoCloseable {
    private static final Duration RETRY = Duration.ofSeconds(2);
    private static final Duration RESYNC_PERIOD = Duration.ofMinutes(10);
    private static final Duration ATTACH_TIMEOUT = Duration.ofMinutes(2);

    private final NodeContext context;
    private final Informer<Node> informer;
    private final Supplier<List<String>> inUse;
    private final ObjectKey key;
    private final ResourceClient<Node> nodes;
    private final Tasks tasks = new Tasks();
    private final Wakeup wakeup = new Wakeup();

    /** Keeps an older list of volumes from being written after a newer one. */
    private final ReentrantLock reporting = new ReentrantLock();

    Attachments(NodeContext context, Informer<Node> informer, Supplier<List<String>> inUse) {
        this.context = context;
        this.informer = informer;
        this.inUse = inUse;
        this.key = ObjectKey.clusterScoped(context.nodeName());
        this.nodes = context.client().resource(Node.class);
    }

    void start() {
        informer.addHandler(new NodeChanges(wakeup));
        tasks.start(
                "volumes-in-use", () -> BackgroundLoop.repeat(this::reportIfStale, RETRY, wakeup));
    }

    void inUseChanged() {
        wakeup.signal();
    }

    /** Waits until a volume that is in use is attached, and returns its publish context. */
    Map<String, String> await(CsiVolumeId id) throws InterruptedException {
        var deadline = Deadline.in(ATTACH_TIMEOUT);
        while (!isAttached(report(), id)) {
            do {
                if (deadline.passed()) {
                    throw new VolumeException(
                            "timed out waiting for the volume to be attached to this node");
                }
                deadline.sleep(Duration.ofMillis(100));
            } while (informer.find(key).filter(node -> isAttached(node, id)).isEmpty());
        }
        VolumeAttachment attachment =
                context.client()
                        .resource(VolumeAttachment.class)
                        .require("", id.attachmentName(context.nodeName()));
        if (attachment.getMetadata().getDeletionTimestamp() != null
                || attachment.getStatus() == null
                || !Boolean.TRUE.equals(attachment.getStatus().getAttached())) {
            throw new VolumeException(
                    "VolumeAttachment " + attachment.getMetadata().getName() + " is not attached");
        }
        return attachment.getStatus().getAttachmentMetadata();
    }

    private static boolean isAttached(Node node, CsiVolumeId id) {
        return status(node).getVolumesAttached().stream()
                .anyMatch(volume -> id.uniqueName().equals(volume.getName()));
    }

    private static NodeStatus status(Node node) {
        return Objects.requireNonNullElseGet(node.getStatus(), NodeStatus::new);
    }

    private static boolean isManaged(Node node) {
        return node.getMetadata().getAnnotations().containsKey(CsiVolumeId.CONTROLLER_MANAGED);
    }

    private Duration reportIfStale() throws InterruptedException {
        Optional<Node> cached = informer.find(key);
        if (cached.isPresent()
                && !(isManaged(cached.get())
                        && status(cached.get()).getVolumesInUse().equals(inUse.get()))) {
            var _ = report();
        }
        return RESYNC_PERIOD;
    }

    /** Returns a current Node that has the volumes in use. */
    private Node report() throws InterruptedException {
        reporting.lockInterruptibly();
        try {
            Node node = nodes.require(key);
            List<String> names = inUse.get();
            if (!status(node).getVolumesInUse().equals(names)) {
                var patch = JsonNodeFactory.instance.objectNode();
                // A write that timed out must not take effect after a later one.
                patch.putObject("metadata")
                        .put("resourceVersion", node.getMetadata().getResourceVersion());
                patch.putObject("status")
                        .set("volumesInUse", names.isEmpty() ? null : ObjectCodec.toTree(names));
                try {
                    node = nodes.patchStatus(key, PatchType.MERGE, patch);
                } catch (ApiClientException e) {
                    if (!e.isConflict()) {
                        throw e;
                    }
                    return report();
                }
            }
            // Last, so that the controller never sees a new Node without its volumes in use.
            return isManaged(node)
                    ? node
                    : nodes.patch(
                            key,
                            PatchType.MERGE,
                            Map.of(
                                    "metadata",
                                    Map.of(
                                            "annotations",
                                            Map.of(CsiVolumeId.CONTROLLER_MANAGED, "true"))));
        } finally {
            reporting.unlock();
        }
    }

    @Override
    public void close() {
        tasks.close();
    }
}
