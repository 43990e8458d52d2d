package io.trireme.node.kubelet.volume;

import io.grpc.Status;
import io.trireme.api.volume.CsiVolumeId;
import io.trireme.node.kubelet.csi.CsiPlugin;
import io.trireme.node.kubelet.csi.CsiPlugins;
import io.trireme.node.kubelet.csi.v1.Csi;
import io.trireme.node.kubelet.csi.v1.Csi.NodeServiceCapability.RPC;
import io.trireme.node.kubelet.csi.v1.NodeGrpc;
import io.trireme.node.kubelet.plugin.PluginException;
import io.trireme.node.lease.LeaseHolder;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;

/**
 * The CSI volumes on this node and the pods that use them. A volume is staged once for all its
 * pods, and unstaged by the last. Each volume has a lock, as CSI allows one operation at a time.
 */
final class CsiVolumes {
    private static final Logger log = LoggerFactory.getLogger(CsiVolumes.class);

    interface Operation {
        void run() throws IOException, InterruptedException;
    }

    private static final class Shared {
        final ReentrantLock lock = new ReentrantLock();

        /** By pod UID; guarded by the enclosing instance. */
        final Map<String, CsiRecord> users = new HashMap<>();

        /** Whether this process has staged the volume; guarded by the lock. */
        boolean staged;
    }

    private final StockKubeletDirectory root;
    private final CsiPlugins plugins;
    private final Runnable inUseChanged;
    private final Map<CsiVolumeId, Shared> volumes = new HashMap<>();

    CsiVolumes(StockKubeletDirectory root, CsiPlugins plugins, Runnable inUseChanged) {
        this.root = root;
        this.plugins = plugins;
        this.inUseChanged = inUseChanged;
    }

    /** Loads what an earlier process left. Call it for all pods before anything else. */
    void restore(String podUid) {
        try {
            CsiRecord.readAll(podDirectory(podUid)).forEach(record -> remember(podUid, record));
        } catch (IOException e) {
            log.atError()
                    .addKeyValue("podUid", podUid)
                    .addKeyValue("reason", e.toString())
                    .log("cannot read the records of a pod's CSI volumes");
        }
    }

    CsiPlugin requirePlugin(String driver) {
        return plugins.find(driver)
                .orElseThrow(() ->
                        new VolumeException(
                                "driver name "
                                        + driver
                                        + " not found in the list of registered CSI drivers"));
    }

    Path onNode(Path relative) {
        return root.own().resolve(relative);
    }

    String forDriver(CsiPlugin plugin, Path relative) throws IOException {
        return root.seenBy(plugin).resolve(relative).toString();
    }

    /** The names for the Node's {@code volumesInUse}, sorted. */
    synchronized List<String> inUse() {
        return volumes.entrySet().stream()
                .filter(entry ->
                        entry.getValue().users.values().stream().anyMatch(CsiRecord::attached))
                .map(entry -> entry.getKey().uniqueName())
                .sorted()
                .toList();
    }

    /** Records that a pod uses a volume. A record of a publication is never taken back. */
    void use(String podUid, CsiRecord wanted) throws IOException {
        Optional<CsiRecord> stored = find(podUid, wanted.id());
        CsiRecord record =
                stored.filter(CsiRecord::published).isPresent() ? wanted.asPublished() : wanted;
        if (!stored.equals(Optional.of(record))) {
            record.write(podDirectory(podUid));
            remember(podUid, record);
        }
    }

    /** Runs an operation on a volume that the caller's pod {@link #use}s. */
    void locked(CsiVolumeId id, Operation operation) throws IOException, InterruptedException {
        ReentrantLock lock = shared(id).lock;
        lock.lockInterruptibly();
        try {
            operation.run();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Runs the calls that mount a volume. A driver can go on with a call that was canceled, so a
     * marker with the boot id stays until they have certainly ended.
     */
    void mount(String podUid, CsiRecord record, Operation calls)
            throws IOException, InterruptedException {
        Path marker = record.mountingMarker(podDirectory(podUid));
        boolean earlierCall = mayBeMounting(podUid, record);
        if (!MountTable.isMountPoint(onNode(record.target(podUid)))) {
            Files.writeString(marker, LeaseHolder.thisBoot());
        }
        try {
            locked(record.id(), calls);
        } catch (RuntimeException e) {
            if (!earlierCall && isFinal(e)) {
                Files.deleteIfExists(marker);
            }
            throw e;
        }
        Files.deleteIfExists(marker);
    }

    /** Whether no call is left running after this failure. The codes are the stock kubelet's. */
    private static boolean isFinal(RuntimeException failure) {
        Throwable cause = failure instanceof VolumeException ? failure.getCause() : failure;
        return !(cause instanceof PluginException call)
                || !Set.of(
                                Status.Code.CANCELLED,
                                Status.Code.DEADLINE_EXCEEDED,
                                Status.Code.UNAVAILABLE,
                                Status.Code.RESOURCE_EXHAUSTED,
                                Status.Code.ABORTED)
                        .contains(call.code());
    }

    boolean mayBeMounting(String podUid, CsiRecord record) throws IOException {
        Path marker = record.mountingMarker(podDirectory(podUid));
        return Files.exists(marker) && Files.readString(marker).equals(LeaseHolder.thisBoot());
    }

    /** Runs the staging unless it has been done. The caller holds the volume's lock. */
    void stageOnce(CsiVolumeId id, Operation staging) throws IOException, InterruptedException {
        Shared volume = shared(id);
        if (!volume.staged) {
            staging.run();
            volume.staged = true;
        }
    }

    /** Unpublishes a pod's volumes, and unstages those that no other pod uses. */
    void release(String podUid) throws IOException, InterruptedException {
        var failures = new ArrayList<String>();
        for (CsiRecord record : records(podUid)) {
            try {
                release(podUid, record);
            } catch (IOException | PluginException | VolumeException e) {
                failures.add(
                        "UnmountVolume.TearDown failed for volume \"%s\" : %s"
                                .formatted(record.name(), e.getMessage()));
            }
        }
        if (!failures.isEmpty()) {
            throw new VolumeException(String.join("; ", failures));
        }
    }

    void release(String podUid, CsiRecord record) throws IOException, InterruptedException {
        remember(podUid, record);
        locked(record.id(), () -> releaseLocked(podUid, record));
    }

    List<CsiRecord> records(String podUid) throws IOException {
        return CsiRecord.readAll(podDirectory(podUid));
    }

    /** The pods that use a volume, by UID. */
    synchronized Map<String, CsiRecord> users(CsiVolumeId id) {
        return volumes.containsKey(id) ? Map.copyOf(shared(id).users) : Map.of();
    }

    /**
     * Unmounts a volume without its driver. The record stays, so that the driver can finish later.
     */
    void unmount(String podUid, CsiRecord record) throws IOException, InterruptedException {
        locked(record.id(), () -> Blocking.run(() -> unmountLocked(podUid, record)));
    }

    private void unmountLocked(String podUid, CsiRecord record) throws IOException {
        Shared volume = shared(record.id());
        Path target = onNode(record.target(podUid));
        Path staging = onNode(record.staging());
        if (mayBeMounting(podUid, record)) {
            throw new VolumeException(
                    "driver " + record.driver() + " may still be mounting " + record.name());
        }
        Mounts.unmountAll(target);
        for (var user : users(record.id()).entrySet()) {
            if (MountTable.isMountPoint(onNode(user.getValue().target(user.getKey())))) {
                return;
            }
        }
        volume.staged = false;
        for (Path mount : MountTable.below(staging)) {
            Mounts.unmountAll(mount);
        }
    }

    private void releaseLocked(String podUid, CsiRecord record)
            throws IOException, InterruptedException {
        if (record.published()) {
            CsiPlugin plugin = requirePlugin(record.driver());
            var request =
                    Csi.NodeUnpublishVolumeRequest.newBuilder()
                            .setVolumeId(record.handle())
                            .setTargetPath(forDriver(plugin, record.target(podUid)));
            undo(plugin, record.target(podUid), node -> node.nodeUnpublishVolume(request.build()));
        }
        if (!record.inline() && isOnlyUser(record.id())) {
            unstage(record);
        }
        Files.deleteIfExists(record.mountingMarker(podDirectory(podUid)));
        Files.delete(record.file(podDirectory(podUid)));
        forget(podUid, record.id());
    }

    /** The staging directory exists from before the first NodeStageVolume until this is done. */
    private void unstage(CsiRecord record) throws IOException, InterruptedException {
        shared(record.id()).staged = false;
        Path staging = onNode(record.staging());
        if (!MountTable.isMountPoint(staging) && !Files.exists(staging)) {
            return;
        }
        CsiPlugin plugin = requirePlugin(record.driver());
        if (plugin.supports(RPC.Type.STAGE_UNSTAGE_VOLUME)) {
            var request =
                    Csi.NodeUnstageVolumeRequest.newBuilder()
                            .setVolumeId(record.handle())
                            .setStagingTargetPath(forDriver(plugin, record.staging()));
            undo(plugin, record.staging(), node -> node.nodeUnstageVolume(request.build()));
        }
    }

    /** Has the driver unmount a path. A volume that the driver does not know is not mounted. */
    private void undo(CsiPlugin plugin, Path relative, Function<NodeGrpc.NodeBlockingStub, ?> call)
            throws IOException, InterruptedException {
        try {
            var _ = plugin.call(call);
        } catch (PluginException e) {
            if (e.code() != Status.Code.NOT_FOUND) {
                throw e;
            }
        }
        Path path = onNode(relative);
        if (MountTable.isMountPoint(path)) {
            throw new VolumeException("the driver left " + path + " mounted");
        }
        try {
            Files.deleteIfExists(path);
            Files.deleteIfExists(path.resolveSibling("vol_data.json"));
            // Other volumes have their staging directories in the parent of a raw device's.
            if (!path.getParent().endsWith("staging")) {
                Files.deleteIfExists(path.getParent());
            }
        } catch (DirectoryNotEmptyException e) {
            log.atDebug().addKeyValue("directory", e.getFile()).log("a CSI directory is not empty");
        }
    }

    private Path podDirectory(String podUid) {
        return onNode(Path.of("pods", podUid));
    }

    private synchronized Shared shared(CsiVolumeId id) {
        return Objects.requireNonNull(volumes.get(id), "a volume without a user");
    }

    private synchronized Optional<CsiRecord> find(String podUid, CsiVolumeId id) {
        return Optional.ofNullable(volumes.get(id)).map(volume -> volume.users.get(podUid));
    }

    private synchronized boolean isOnlyUser(CsiVolumeId id) {
        return shared(id).users.size() == 1;
    }

    private synchronized void remember(String podUid, CsiRecord record) {
        volumes.computeIfAbsent(record.id(), _ -> new Shared()).users.put(podUid, record);
    }

    private synchronized void forget(String podUid, CsiVolumeId id) {
        Shared volume = shared(id);
        volume.users.remove(podUid);
        if (volume.users.isEmpty()) {
            volumes.remove(id);
        }
        inUseChanged.run();
    }
}
