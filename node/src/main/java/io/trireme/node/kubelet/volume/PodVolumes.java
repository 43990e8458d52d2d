package io.trireme.node.kubelet.volume;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.EmptyDirVolumeSource;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Volume;
import io.trireme.api.text.GoText;
import io.trireme.client.json.ObjectCodec;
import io.trireme.node.NodeContext;
import io.trireme.node.kubelet.env.DownwardApi;
import io.trireme.node.kubelet.reference.ReferencedObjects;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Sets up and refreshes the volumes that the kubelet itself provides to one pod. Only the pod's
 * worker uses it.
 */
final class PodVolumes {
    private static final Duration RETRY_AFTER = Duration.ofSeconds(10);

    private final PodDirectory directory;
    private final NodeContext context;
    private final NodeStorage storage;
    private final Projection.Sources sources;
    private final Map<String, Quantity> nodeAllocatable;

    /** The emptyDir and hostPath volumes that are ready; they need no refresh. */
    private final Set<String> ready = new HashSet<>();

    /** The last refresh failure of each volume, so that it is reported once. */
    private final Map<String, String> reported = new HashMap<>();

    PodVolumes(
            PodDirectory directory,
            NodeContext context,
            NodeStorage storage,
            ReferencedObjects objects,
            Map<String, Quantity> nodeAllocatable) {
        this.directory = directory;
        this.context = context;
        this.storage = storage;
        this.sources =
                new Projection.Sources(
                        objects,
                        new DownwardApi(nodeAllocatable),
                        new ServiceAccountTokens(context));
        this.nodeAllocatable = nodeAllocatable;
    }

    Optional<Duration> setUp(Pod pod) throws InterruptedException {
        var refreshes = new ArrayList<Duration>();
        var failures = new ArrayList<String>();
        for (Volume volume : pod.getSpec().getVolumes()) {
            try {
                setUp(pod, volume).ifPresent(refreshes::add);
            } catch (IOException | VolumeException e) {
                failures.add(failedMount(volume.getName(), e.getMessage()));
            }
        }
        if (!failures.isEmpty()) {
            throw new VolumeException(String.join("; ", failures));
        }
        return refreshes.stream().min(Comparator.naturalOrder());
    }

    static String failedMount(String volume, String problem) {
        return "MountVolume.SetUp failed for volume \"" + volume + "\" : " + problem;
    }

    private Optional<Duration> setUp(Pod pod, Volume volume)
            throws IOException, InterruptedException {
        if (ready.contains(volume.getName())) {
            return Optional.empty();
        }
        VolumeKind kind = VolumeKind.of(volume);
        switch (kind) {
            case CONFIG_MAP, SECRET, DOWNWARD_API, PROJECTED -> {
                return project(pod, volume, kind);
            }
            case EMPTY_DIR -> openEmptyDir(pod, volume).close();
            case HOST_PATH -> storage.prepareHostPath(pod, volume.getHostPath());
            case IMAGE, STORAGE -> {}
            case UNSUPPORTED ->
                    throw new VolumeException(
                            "volume type " + typeName(volume) + " is not supported yet");
        }
        ready.add(volume.getName());
        return Optional.empty();
    }

    private static String typeName(Volume volume) {
        return ObjectCodec.toTree(volume).properties().stream()
                .map(Map.Entry::getKey)
                .filter(field -> !field.equals("name"))
                .findFirst()
                .orElse("(none)");
    }

    private Descriptor openEmptyDir(Pod pod, Volume volume) throws IOException {
        EmptyDirVolumeSource source = volume.getEmptyDir();
        var ownership = Ownership.of(pod);
        return switch (requireNonNullElse(source.getMedium(), "")) {
            case "" -> directory.openOnDisk(VolumeKind.EMPTY_DIR, volume.getName(), ownership);
            case "Memory" ->
                    directory.openInMemory(
                            VolumeKind.EMPTY_DIR,
                            volume.getName(),
                            ownership,
                            MemoryVolumeSize.bytes(pod, source, nodeAllocatable));
            case String medium when HugePageMedium.matches(medium) ->
                    directory.openInHugePages(
                            volume.getName(), ownership, HugePageMedium.pageBytes(pod, medium));
            default ->
                    throw new VolumeException(
                            "storage medium "
                                    + GoText.quoted(source.getMedium())
                                    + " is not supported yet");
        };
    }

    private Optional<Duration> project(Pod pod, Volume volume, VolumeKind kind)
            throws IOException, InterruptedException {
        var ownership = Ownership.of(pod);
        try (var root =
                kind == VolumeKind.CONFIG_MAP
                        ? directory.openOnDisk(kind, volume.getName(), ownership)
                        : directory.openInMemory(kind, volume.getName(), ownership, 0)) {
            var writer =
                    new AtomicWriter(root, ownership, NestedMounts.parents(pod, volume.getName()));
            Optional<Map<String, byte[]>> published = writer.recover();
            Instant now = context.clock().instant();
            var wanted = Projection.collect(pod, volume, sources, published.orElse(Map.of()), now);
            if (wanted.files().isEmpty() && published.isEmpty()) {
                throw new VolumeException(wanted.problem().orElseThrow());
            }
            if (wanted.files().isPresent() && (published.isEmpty() || !wanted.equalsPublished())) {
                writer.publish(wanted.files().get(), now);
            }
            if (wanted.problem().isPresent()) {
                reportStale(pod, volume, wanted.problem().get());
                return Optional.of(RETRY_AFTER);
            }
            reported.remove(volume.getName());
            return wanted.refreshAt().map(due -> Duration.between(now, due));
        }
    }

    private void reportStale(Pod pod, Volume volume, String problem) {
        if (!problem.equals(reported.put(volume.getName(), problem))) {
            context.events().warning(pod, "FailedMount", failedMount(volume.getName(), problem));
        }
    }
}
