package io.trireme.node.kubelet.volume;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.trireme.node.NodeContext;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.reference.ReferencedObjects;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** The volumes of this node's pods. Calls for one pod must not overlap; other pods' may. */
public final class VolumeManager {
    private final Path podsDirectory;
    private final NodeContext context;
    private final ReferencedObjects objects;
    private final Map<String, Quantity> nodeAllocatable;
    private final Map<String, PodVolumes> pods = new ConcurrentHashMap<>();

    public VolumeManager(
            Path podsDirectory,
            NodeContext context,
            ReferencedObjects objects,
            Map<String, Quantity> nodeAllocatable) {
        this.podsDirectory = podsDirectory.toAbsolutePath();
        this.context = context;
        this.objects = objects;
        this.nodeAllocatable = Map.copyOf(nodeAllocatable);
    }

    /**
     * Sets up or refreshes every volume of the pod except image volumes.
     *
     * <p>A volume that has contents keeps them when its source is deleted or cannot be read. That
     * is recorded as a FailedMount Event and is no exception, so containers can still restart.
     *
     * @return the time after which it must be called again, to rotate a token or retry a refresh
     * @throws VolumeException if a volume is not usable; all others have been set up
     */
    public Optional<Duration> setUp(Pod pod) throws InterruptedException {
        return pods.computeIfAbsent(
                        pod.getMetadata().getUid(),
                        uid ->
                                new PodVolumes(
                                        new PodDirectory(podsDirectory, uid),
                                        context,
                                        objects,
                                        nodeAllocatable))
                .setUp(pod);
    }

    /**
     * Returns the container's mounts except those of image volumes, and prepares its subPaths. Call
     * it after {@link #setUp}, each time the container is created.
     *
     * @param env the container's variables, for subPathExpr
     * @throws ContainerConfigException if a subPath is invalid or leaves its volume
     */
    public List<Cri.Mount> mounts(Pod pod, Container container, Map<String, String> env) {
        return ContainerMounts.of(
                new PodDirectory(podsDirectory, pod.getMetadata().getUid()), pod, container, env);
    }

    /**
     * Unmounts everything below the pod's directory and deletes the directory. Call it when no
     * container of the pod runs.
     *
     * @throws VolumeException if something remains; another call goes on from there
     */
    public void tearDown(String podUid) {
        pods.remove(podUid);
        try {
            new PodDirectory(podsDirectory, podUid).remove();
        } catch (IOException e) {
            throw new VolumeException(
                    "failed to remove the directory of pod " + podUid + ": " + e.getMessage(), e);
        }
    }

    /** Returns the UIDs of the pods that have a directory. */
    public Set<String> podsOnDisk() {
        try (var entries = Files.list(podsDirectory)) {
            return entries.filter(entry -> Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS))
                    .map(entry -> entry.getFileName().toString())
                    .filter(name -> !name.equals("lost+found"))
                    .collect(Collectors.toCollection(TreeSet::new));
        } catch (NoSuchFileException _) {
            return Set.of();
        } catch (IOException e) {
            throw new VolumeException("failed to list " + podsDirectory + ": " + e, e);
        }
    }
}
