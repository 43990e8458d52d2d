package io.trireme.scheduler.plugins.imagelocality;

import static io.trireme.scheduler.framework.Fields.orEmpty;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.ContainerImage;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Volume;
import io.trireme.api.pod.Amounts;
import io.trireme.scheduler.framework.ClusterEvent;
import io.trireme.scheduler.framework.CycleState;
import io.trireme.scheduler.framework.Handle;
import io.trireme.scheduler.framework.NodeInfo;
import io.trireme.scheduler.framework.Plugin;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.Snapshot;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Prefers nodes that have the pod's images. An image counts by its size and by the share of nodes
 * that have it, so that its first node does not attract every pod.
 */
public final class ImageLocality implements Plugin.Score, Plugin.NodeLocal, Plugin.Indexing {
    private static final long MIN_BYTES = 23L << 20;
    private static final long MAX_BYTES_PER_CONTAINER = 1000L << 20;

    private record Image(String name, int nodeCount) {}

    private record Wanted(List<Image> images, int containers) {}

    private static final CycleState.Key<Wanted> WANTED = new CycleState.Key<>("ImageLocality");

    private final Snapshot snapshot;

    /** Sizes by image name and node name. */
    private final Map<String, Map<String, Long>> sizes = new HashMap<>();

    public ImageLocality(Handle handle) {
        this.snapshot = handle.snapshot();
    }

    @Override
    public void objectChanged(ClusterEvent<?> event) {
        if (event.kind() != Node.class || !event.changes(ImageLocality::images)) {
            return;
        }
        String node = event.object().getMetadata().getName();
        for (ContainerImage image : event.before().map(ImageLocality::images).orElse(List.of())) {
            for (String name : orEmpty(image.getNames())) {
                sizes.computeIfPresent(
                        name,
                        (_, nodes) -> {
                            nodes.remove(node);
                            return nodes.isEmpty() ? null : nodes;
                        });
            }
        }
        for (ContainerImage image : event.after().map(ImageLocality::images).orElse(List.of())) {
            Long size = requireNonNullElse(image.getSizeBytes(), 0L);
            orEmpty(image.getNames())
                    .forEach(name ->
                            sizes.computeIfAbsent(name, _ -> new HashMap<>()).put(node, size));
        }
    }

    private static List<ContainerImage> images(HasMetadata object) {
        return object instanceof Node node && node.getStatus() != null
                ? orEmpty(node.getStatus().getImages())
                : List.of();
    }

    @Override
    public long score(CycleState state, PodInfo pod, NodeInfo node) {
        if (state.find(WANTED).isEmpty()) {
            state.write(WANTED, wanted(pod));
        }
        Wanted wanted = state.read(WANTED);
        if (wanted.images.isEmpty()) {
            return 0;
        }
        long sum = 0;
        for (Image image : wanted.images) {
            long size = sizes.get(image.name).getOrDefault(node.name(), 0L);
            sum =
                    Amounts.saturatedSum(
                            sum,
                            (long) (size * ((double) image.nodeCount / snapshot.nodes().size())));
        }
        long max = MAX_BYTES_PER_CONTAINER * Math.max(1, wanted.containers);
        return MAX_NODE_SCORE * (Math.clamp(sum, MIN_BYTES, max) - MIN_BYTES) / (max - MIN_BYTES);
    }

    /** The pod's images that some node has. */
    private Wanted wanted(PodInfo pod) {
        var references = new ArrayList<String>();
        orEmpty(pod.spec().getInitContainers()).forEach(one -> references.add(one.getImage()));
        orEmpty(pod.spec().getContainers()).forEach(one -> references.add(one.getImage()));
        int containers = references.size();
        for (Volume volume : orEmpty(pod.spec().getVolumes())) {
            if (volume.getImage() != null) {
                references.add(volume.getImage().getReference());
            }
        }
        var images = new ArrayList<Image>();
        for (String reference : references) {
            String name = withTag(requireNonNullElse(reference, ""));
            if (sizes.containsKey(name)) {
                images.add(new Image(name, sizes.get(name).size()));
            }
        }
        return new Wanted(images, containers);
    }

    private static String withTag(String reference) {
        return reference.lastIndexOf(':') <= reference.lastIndexOf('/')
                ? reference + ":latest"
                : reference;
    }

    /** It includes how many nodes have each image, on which the score of every node depends. */
    @Override
    public Object signature(PodInfo pod) {
        return wanted(pod);
    }
}
