package io.trireme.controllers.attachdetach;

import static io.trireme.controllers.volume.FencedVolumes.NEEDS_PROOF;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.AttachedVolume;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachmentBuilder;
import io.trireme.api.pod.FencedPods;
import io.trireme.api.pod.PodStates;
import io.trireme.api.pod.VolumeProof;
import io.trireme.api.volume.CsiVolumeId;
import io.trireme.client.DeleteOptions;
import io.trireme.client.ListOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.client.ResourceClient;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.client.json.ObjectCodec;
import io.trireme.client.queue.WorkQueue;
import io.trireme.controllers.attachdetach.AttachmentPlan.Step;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.QueueLoop;
import io.trireme.controllers.volume.FencedVolumes;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.node.JsonNodeFactory;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Attaches each CSI volume to the nodes whose pods need it, and detaches it from the others. */
public final class AttachDetachLoop {
    public static final String NAME = "persistentvolume-attach-detach-controller";

    private static final Logger log = LoggerFactory.getLogger(AttachDetachLoop.class);
    private static final String COMPONENT = "attachdetach-controller";
    private static final Duration CACHE_WAIT = Duration.ofMillis(200);

    /** The period of checks, and of repeated Events, while a volume waits. */
    private static final Duration RECHECK = Duration.ofSeconds(15);

    private final AttachmentCaches caches;
    private final FencedVolumes fenced;
    private final LeaderTerm term;
    private final ResourceClient<Node> nodes;
    private final ResourceClient<VolumeAttachment> attachments;
    private final UnseenAttachments unseen;

    /** By volume and node. A new leader starts these periods again. */
    private final Map<CsiVolumeId, Map<String, Instant>> unwantedSince = new ConcurrentHashMap<>();

    private AttachDetachLoop(AttachmentCaches caches, LeaderTerm term) {
        this.caches = caches;
        this.fenced = new FencedVolumes(caches.claims(), caches.volumes(), caches.drivers());
        this.term = term;
        this.nodes = term.client().resource(Node.class);
        this.attachments = term.client().resource(VolumeAttachment.class);
        this.unseen = new UnseenAttachments(attachments, caches.attachments());
    }

    public static ControlLoop of(
            ClusterCaches shared,
            RequiredInformers informers,
            int workers,
            MetricRegistry metrics) {
        WorkQueue<CsiVolumeId> queue = QueueLoop.queue(NAME, metrics);
        var caches = AttachmentCaches.of(shared, informers);
        caches.watch(queue::add);
        return QueueLoop.of(
                NAME,
                COMPONENT,
                workers,
                queue,
                term -> new AttachDetachLoop(caches, term)::reconcile);
    }

    private Optional<Duration> reconcile(CsiVolumeId id) throws InterruptedException {
        List<PersistentVolume> volumes = caches.volumesOf(id);
        boolean used = !caches.states(id).isEmpty();
        if (used && unseen.existFor(id)) {
            return Optional.of(CACHE_WAIT);
        }
        // Without that check, a pod that has just arrived must wait for its own reconcile.
        List<AttachmentState> states = used ? caches.states(id) : List.of();
        Map<String, Duration> unwantedFor = age(id, states);
        boolean exclusive = !volumes.stream().allMatch(VolumeProof::allowsManyNodes);
        boolean held = states.stream().anyMatch(state -> state.attachment().isPresent());
        boolean waiting = false;
        for (AttachmentState state : states) {
            Duration unwanted = unwantedFor.getOrDefault(state.nodeName(), Duration.ZERO);
            Step step = AttachmentPlan.next(state, exclusive && held, unwanted);
            if (volumes.isEmpty() && state.isWanted()) {
                return Optional.of(CACHE_WAIT);
            }
            switch (step) {
                case NONE, WAIT_FOR_UNMOUNT -> {}
                case CANCEL_RELEASE -> annotate(state, FencedVolumes.RELEASED, Optional.empty());
                case ATTACH -> attach(state, name(volumes));
                case WAIT_FOR_OTHER_NODE -> reportMultiAttach(state, states, name(volumes));
                case WAIT_FOR_ATTACHER -> reportAttachError(state, name(volumes));
                case LIST_AS_ATTACHED -> listAsAttached(state, name(volumes));
                case UNLIST -> writeListing(state, false);
                case DETACH -> detach(state, unwanted);
            }
            if (step == Step.NONE && state.isWanted() && state.isAttached()) {
                updateMark(state);
            }
            held |= step == Step.ATTACH;
            waiting |= step != Step.NONE;
        }
        return waiting ? Optional.of(RECHECK) : Optional.empty();
    }

    private static String name(List<PersistentVolume> volumes) {
        return volumes.getFirst().getMetadata().getName();
    }

    /** Returns, by node, how long the volume has not been wanted there. */
    private Map<String, Duration> age(CsiVolumeId id, List<AttachmentState> states) {
        Instant now = term.steady().instant();
        Map<String, Instant> before = unwantedSince.getOrDefault(id, Map.of());
        var since = new HashMap<String, Instant>();
        var ages = new HashMap<String, Duration>();
        for (AttachmentState state : states) {
            if (!state.isWanted()) {
                Instant start = before.getOrDefault(state.nodeName(), now);
                since.put(state.nodeName(), start);
                ages.put(state.nodeName(), Duration.between(start, now));
            }
        }
        unwantedSince.compute(id, (_, _) -> since.isEmpty() ? null : since);
        return ages;
    }

    private void attach(AttachmentState state, String volume) throws InterruptedException {
        unseen.creating(state.volume(), state.nodeName());
        VolumeAttachment _ =
                attachments.create(
                        new VolumeAttachmentBuilder()
                                .withNewMetadata()
                                .withName(state.volume().attachmentName(state.nodeName()))
                                .withAnnotations(
                                        shouldNeedProof(state)
                                                ? Map.of(NEEDS_PROOF, "true")
                                                : Map.<String, String>of())
                                .endMetadata()
                                .withNewSpec()
                                .withAttacher(state.volume().driver())
                                .withNodeName(state.nodeName())
                                .withNewSource()
                                .withPersistentVolumeName(volume)
                                .endSource()
                                .endSpec()
                                .build());
    }

    private boolean shouldNeedProof(AttachmentState state) {

        return state.pods().stream().anyMatch(FencedPods::isRequested)
                && caches.volumesOf(state.volume()).stream()
                        .anyMatch(volume -> fenced.proof(volume) == VolumeProof.UNSTAGE_OR_RESET);
    }

    /** The annotations of the pod and of the driver can change while the volume is attached. */
    private void updateMark(AttachmentState state) throws InterruptedException {
        boolean wanted = shouldNeedProof(state);
        if (wanted != state.needsProof()) {
            annotate(state, NEEDS_PROOF, Optional.of("true").filter(_ -> wanted));
        }
    }

    private void annotate(AttachmentState state, String key, Optional<String> value)
            throws InterruptedException {
        var patch = JsonNodeFactory.instance.objectNode();
        patch.putObject("metadata").putObject("annotations").put(key, value.orElse(null));
        VolumeAttachment _ =
                attachments.patch(
                        ObjectKey.of(state.attachment().orElseThrow()), PatchType.MERGE, patch);
    }

    private void listAsAttached(AttachmentState state, String volume) throws InterruptedException {
        writeListing(state, true);
        for (Pod pod : state.pods()) {
            term.events()
                    .normal(
                            pod,
                            "SuccessfulAttachVolume",
                            "AttachVolume.Attach succeeded for volume \"" + volume + "\" ");
        }
    }

    /** Fails if the Node has changed since the plan read it. */
    private void writeListing(AttachmentState state, boolean attached) throws InterruptedException {
        Node node = state.node().orElseThrow();
        String name = state.volume().uniqueName();
        var listing = new ArrayList<>(AttachmentState.attachedTo(node));
        listing.removeIf(listed -> name.equals(listed.getName()));
        if (attached) {
            listing.add(new AttachedVolume("", name));
        }
        var patch = JsonNodeFactory.instance.objectNode();
        patch.putObject("metadata").put("resourceVersion", node.getMetadata().getResourceVersion());
        patch.putObject("status")
                .set("volumesAttached", listing.isEmpty() ? null : ObjectCodec.toTree(listing));
        Node _ = nodes.patchStatus(ObjectKey.of(node), PatchType.MERGE, patch);
    }

    /** The cached Node may be older than this controller's own listing of the volume. */
    private void detach(AttachmentState cached, Duration unwantedFor) throws InterruptedException {
        AttachmentState state = cached.withNode(nodes.find("", cached.nodeName()));
        if (AttachmentPlan.next(state, false, unwantedFor) != Step.DETACH) {
            return;
        }
        if (state.mayBeMounted() && state.isReleased()) {
            if (!hasUnseenPod(state)) {
                VolumeAttachment released = state.attachment().orElseThrow();
                boolean _ = attachments.delete(released, DeleteOptions.onlyVersion(released));
            }
            return;
        }
        if (state.mayBeMounted()) {
            log.atWarn()
                    .addKeyValue("volume", state.volume().uniqueName())
                    .addKeyValue("node", state.nodeName())
                    .addKeyValue("outOfService", state.isOutOfService())
                    .log("force detaching a volume that may still be mounted");
        }
        attachments.delete(state.attachment().orElseThrow());
    }

    /**
     * The node's report may be for a new pod, which mounted the volume while it was still listed.
     */
    private boolean hasUnseenPod(AttachmentState state) throws InterruptedException {
        var onNode = new ListOptions("", "spec.nodeName=" + state.nodeName(), 0, "");
        return term.client().resource(Pod.class).list("", onNode).items().stream()
                .filter(pod -> !PodStates.finished(pod))
                .flatMap(fenced::of)
                .flatMap(FencedVolumes::csiName)
                .anyMatch(state.volume().uniqueName()::equals);
    }

    private void reportAttachError(AttachmentState state, String volume) {
        state.findAttachError()
                .ifPresent(error ->
                        state.pods()
                                .forEach(pod ->
                                        term.events()
                                                .warning(
                                                        pod,
                                                        "FailedAttachVolume",
                                                        "AttachVolume.Attach failed for volume \""
                                                                + volume
                                                                + "\" : "
                                                                + error)));
    }

    /** Pods of other namespaces are not named. */
    private void reportMultiAttach(
            AttachmentState state, List<AttachmentState> all, String volume) {
        String remedy =
                all.stream()
                        .filter(AttachmentState::isStranded)
                        .findFirst()
                        .map(AttachDetachLoop::remedy)
                        .orElse("");
        for (Pod pod : state.pods()) {
            List<String> users =
                    all.stream()
                            .filter(other -> other.attachment().isPresent())
                            .flatMap(other -> other.pods().stream())
                            .map(ObjectKey::of)
                            .filter(user ->
                                    user.namespace().equals(pod.getMetadata().getNamespace()))
                            .map(ObjectKey::name)
                            .toList();
            String problem =
                    users.isEmpty()
                            ? "Volume is already exclusively attached to one node and can't be attached to another"
                            : "Volume is already used by pod(s) " + String.join(", ", users);
            term.events()
                    .warning(
                            pod,
                            "FailedAttachVolume",
                            "Multi-Attach error for volume \"" + volume + "\" " + problem + remedy);
        }
    }

    private static String remedy(AttachmentState stranded) {
        String node = stranded.nodeName();
        return ". Node %s could still write it. Once that machine is off, run: kubectl delete volumeattachment %s"
                .formatted(node, stranded.volume().attachmentName(node));
    }
}
