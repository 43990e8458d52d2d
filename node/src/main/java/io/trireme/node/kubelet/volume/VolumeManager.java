package io.trireme.node.kubelet.volume;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.trireme.node.NodeContext;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.plugin.PluginRegistry;
import io.trireme.node.kubelet.reference.ReferencedObjects;
import io.trireme.node.kubelet.stats.VolumeStats;
import io.trireme.node.task.Tasks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The volumes of this node's pods. Calls for one pod must not overlap, except the fence's. */
public final class VolumeManager implements FencedVolumes, AutoCloseable {
    /** How often a mounted storage volume is checked for an expansion, and measured. */
    private static final Duration REFRESH_PERIOD = Duration.ofSeconds(30);

    private final Path podsDirectory;
    private final NodeContext context;
    private final ReferencedObjects objects;
    private final Map<String, Quantity> nodeAllocatable;
    private final Map<String, PodVolumes> pods = new ConcurrentHashMap<>();
    private final Map<String, PodStorage> podStorage = new ConcurrentHashMap<>();
    private final NodeStorage storage;
    private final Duration refreshPeriod;
    private final Tasks tasks = new Tasks();
    private volatile Consumer<String> mounted = _ -> {};
    private volatile VolumeFence fence = VolumeFence.NONE;

    /** The pods whose volumes the worker or the fence is releasing. Guarded by itself. */
    private final Set<String> releasing = new HashSet<>();

    /** The guarded pods that the fence waits to unstage. Their teardown must give way. */
    private final Set<String> urgent = ConcurrentHashMap.newKeySet();

    public VolumeManager(
            Path podsDirectory,
            NodeContext context,
            ReferencedObjects objects,
            Map<String, Quantity> nodeAllocatable) {
        this(
                podsDirectory,
                context,
                objects,
                nodeAllocatable,
                StockKubeletDirectory.PATH,
                REFRESH_PERIOD);
    }

    VolumeManager(
            Path podsDirectory,
            NodeContext context,
            ReferencedObjects objects,
            Map<String, Quantity> nodeAllocatable,
            Path stockDirectory,
            Duration refreshPeriod) {
        this.podsDirectory = podsDirectory.toAbsolutePath();
        this.context = context;
        this.objects = objects;
        this.nodeAllocatable = Map.copyOf(nodeAllocatable);
        this.refreshPeriod = refreshPeriod;
        this.storage =
                new NodeStorage(
                        context,
                        new StockKubeletDirectory(stockDirectory, this.podsDirectory.getParent()),
                        () -> podStorage.values().forEach(PodStorage::retryNow));
    }

    /**
     * Restores the state of CSI volumes and lets drivers register. Call it before any pod's setup.
     *
     * @param mounted receives a pod's UID when one of its storage volumes is ready, or its tokens
     *     are due early; must not block
     */
    public void start(PluginRegistry registry, VolumeFence fence, Consumer<String> mounted) {
        this.fence = fence;
        this.mounted = mounted;
        context.tokenKey().onChange(() -> pods.keySet().forEach(mounted));
        storage.start(podsOnDisk(), registry);
    }

    /**
     * Sets up or refreshes every volume of the pod except image volumes.
     *
     * <p>A volume that has contents keeps them when its source is deleted or cannot be read. That
     * is recorded as a FailedMount Event and is no exception, so containers can still restart.
     *
     * @return the time after which it must be called again, to rotate a token or retry a refresh
     * @throws VolumeException if a volume is not usable; all others have been set up
     * @throws VolumeException.Pending if only storage volumes are missing
     */
    public Optional<Duration> setUp(Pod pod) throws InterruptedException {
        String uid = pod.getMetadata().getUid();
        var directory = new PodDirectory(podsDirectory, uid);
        PodStorage own = startStorage(pod, directory);
        Optional<Duration> refresh =
                pods.computeIfAbsent(
                                uid,
                                _ ->
                                        new PodVolumes(
                                                directory,
                                                context,
                                                storage,
                                                objects,
                                                nodeAllocatable))
                        .setUp(pod);
        List<String> unmounted = own.unmounted(pod);
        if (!unmounted.isEmpty()) {
            throw new VolumeException.Pending(unmounted);
        }
        return refresh;
    }

    private PodStorage startStorage(Pod pod, PodDirectory directory) {
        String uid = pod.getMetadata().getUid();
        if (!podStorage.containsKey(uid)) {
            directory.create();
            podStorage.put(uid, new PodStorage(pod, directory, context, storage, refreshPeriod));
        }
        PodStorage own = podStorage.get(uid);
        synchronized (releasing) {
            if (!releasing.contains(uid) && fence.mayStage(uid)) {
                own.startNew(pod, tasks, () -> mounted.accept(uid));
            }
        }
        return own;
    }

    @Override
    public boolean needsGuard(Pod pod) throws InterruptedException {
        return storage.needsGuard(pod);
    }

    @Override
    public Optional<String> findSharedDisk(String podUid) throws IOException {
        return storage.unstaging(podUid, fence).findSharedDisk();
    }

    @Override
    public Staging unstage(String podUid) throws IOException, InterruptedException {
        if (fence.isGuarded(podUid)) {
            urgent.add(podUid);
        }
        try {
            beginRelease(podUid);
        } finally {
            urgent.remove(podUid);
        }
        try {
            stopStorage(podUid);
            return storage.unstaging(podUid, fence).run();
        } finally {
            endRelease(podUid);
        }
    }

    /** Whether a CSI or NFS volume of the pod is mounted, or its driver may be mounting one. */
    public boolean hasNetworkMounts(String podUid) throws IOException {
        return storage.unstaging(podUid, fence).hasMounts();
    }

    private void beginRelease(String podUid) throws InterruptedException {
        synchronized (releasing) {
            while (!releasing.add(podUid)) {
                releasing.wait();
            }
        }
    }

    private void endRelease(String podUid) {
        synchronized (releasing) {
            releasing.remove(podUid);
            releasing.notifyAll();
        }
    }

    private void stopStorage(String podUid) throws InterruptedException {
        PodStorage running = podStorage.get(podUid);
        if (running != null) {
            running.stop();
        }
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
                new PodDirectory(podsDirectory, pod.getMetadata().getUid()),
                storagePaths(pod),
                pod,
                container,
                env);
    }

    /** Returns the container's raw block devices. Call it after {@link #setUp}. */
    public List<Cri.Device> devices(Pod pod, Container container) {
        return ContainerMounts.devices(storagePaths(pod), pod, container);
    }

    private Function<String, Optional<Path>> storagePaths(Pod pod) {
        return volume ->
                findStorage(pod.getMetadata().getUid()).flatMap(own -> own.findPath(volume));
    }

    /** Returns the last measured usage of a pod's storage volumes. Any thread may call it. */
    public List<VolumeStats> storageStats(String podUid) {
        return findStorage(podUid).map(PodStorage::stats).orElse(List.of());
    }

    private Optional<PodStorage> findStorage(String podUid) {
        return Optional.ofNullable(podStorage.get(podUid));
    }

    /** Deletes the emptyDirs of a pod that has terminated, without waiting for any driver. */
    public void removeEmptyDirs(String podUid) throws IOException {
        Blocking.run(new PodDirectory(podsDirectory, podUid)::removeEmptyDirs);
    }

    /**
     * Unmounts everything below the pod's directory and deletes the directory. Call it when no
     * container of the pod runs.
     *
     * @throws VolumeException if something remains; another call goes on from there
     */
    public void tearDown(String podUid) throws InterruptedException {
        pods.remove(podUid);
        var directory = new PodDirectory(podsDirectory, podUid);
        beginRelease(podUid);
        try {
            stopStorage(podUid);
            podStorage.remove(podUid);
            if (fence.findDiskFile(podUid).isPresent()) {
                storage.unstaging(podUid, fence).tearDown(() -> urgent.contains(podUid));
            } else {
                Blocking.run(directory::removeSubPaths);
                storage.release(podUid);
            }
            Blocking.run(directory::remove);
        } catch (IOException e) {
            throw new VolumeException(
                    "failed to remove the directory of pod " + podUid + ": " + e.getMessage(), e);
        } finally {
            endRelease(podUid);
        }
    }

    /**
     * Reads the beginning of a file that the pod's containers wrote. The path cannot leave the
     * volume.
     */
    public byte[] readEmptyDirFile(Pod pod, String volume, String path, int bytesMax)
            throws IOException {
        var directory = new PodDirectory(podsDirectory, pod.getMetadata().getUid());
        return SubPath.read(
                directory.path(PodDirectory.volumes(VolumeKind.EMPTY_DIR), volume), path, bytesMax);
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

    /** Removes {@code /var/lib/kubelet} if it is the link to this kubelet's directory. */
    public static void unlinkStockDirectory(Path kubeletDirectory) throws IOException {
        new StockKubeletDirectory(StockKubeletDirectory.PATH, kubeletDirectory).unlink();
    }

    /** Leaves all volumes mounted. */
    @Override
    public void close() {
        tasks.close();
        storage.close();
    }
}
