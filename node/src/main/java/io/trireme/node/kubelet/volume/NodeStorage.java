package io.trireme.node.kubelet.volume;

import io.fabric8.kubernetes.api.model.HostPathVolumeSource;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeSpec;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.trireme.api.pod.VolumeProof;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.Informer;
import io.trireme.node.AgentWatch;
import io.trireme.node.NodeContext;
import io.trireme.node.kubelet.csi.CsiPlugins;
import io.trireme.node.kubelet.plugin.PluginRegistry;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;

/** The services behind the storage volumes of all pods, and the choice of a volume's mounter. */
final class NodeStorage implements AutoCloseable {
    private final NodeContext context;
    private final StockKubeletDirectory root;
    private final Informer<Node> node;
    private final CsiPlugins plugins;
    private final CsiVolumes csiVolumes;
    private final Attachments attachments;
    private final ReentrantLock reserving = new ReentrantLock();

    /**
     * @param driverRegistered must not block
     */
    NodeStorage(NodeContext context, StockKubeletDirectory root, Runnable driverRegistered) {
        this.context = context;
        this.root = root;
        this.node = context.informer(AgentWatch.OWN_NODE);
        this.plugins = new CsiPlugins(context, node, driverRegistered);
        this.csiVolumes = new CsiVolumes(root, plugins, this::inUseChanged);
        this.attachments = new Attachments(context, node, csiVolumes::inUse);
    }

    private void inUseChanged() {
        attachments.inUseChanged();
    }

    void start(Set<String> podsOnDisk, PluginRegistry registry) {
        podsOnDisk.forEach(csiVolumes::restore);
        try {
            // The manifests of drivers mount these with the hostPath type Directory.
            for (String name : List.of("pods", "plugins", "plugins_registry")) {
                Path directory = Files.createDirectories(root.own().resolve(name));
                Files.setAttribute(directory, "unix:mode", 0750);
            }
        } catch (IOException e) {
            throw new VolumeException("cannot create the kubelet's directories: " + e, e);
        }
        registry.addHandler("CSIPlugin", plugins);
        plugins.start();
        attachments.start();
    }

    void prepareHostPath(Pod pod, HostPathVolumeSource source) throws IOException {
        String path = HostPaths.absolute(source);
        root.linkFor(path);
        if (root.isForeignRegistry(path)) {
            context.events()
                    .warning(
                            pod,
                            "WrongKubeletDirectory",
                            "No plugin can register in %s: this kubelet's directory is %s. Configure the plugin for that, or remove %s and recreate this pod"
                                    .formatted(path, root.own(), root.stock()));
        }
        Blocking.run(() -> HostPaths.prepare(source));
    }

    /** The mounter of a volume that the pod declares inline. */
    Mounter mounter(PodVolume use, Volume volume) {
        return volume.getCsi() != null
                ? new CsiMounter(use, CsiSource.inline(use.pod(), volume), csiVolumes, attachments)
                : new NfsMounter(use, volume.getName(), volume.getNfs(), List.of());
    }

    Mounter mounter(PodVolume use, BoundClaim bound) throws InterruptedException {
        var key = ObjectKey.clusterScoped(context.nodeName());
        // The cache can lack a label that a driver's registration has just added.
        if (node.find(key).filter(bound::isReachableFrom).isEmpty()
                && !bound.isReachableFrom(context.client().resource(Node.class).require(key))) {
            throw new VolumeException("the volume's node affinity does not match this node");
        }
        PersistentVolumeSpec spec = bound.volume().getSpec();
        if (spec.getAccessModes().contains("ReadWriteOncePod")) {
            reserve(use, bound.volumeName());
        }
        if (spec.getCsi() != null) {
            return new CsiMounter(use, CsiSource.of(bound), csiVolumes, attachments);
        } else if (spec.getLocal() != null) {
            return new LocalMounter(use, bound);
        } else if (bound.isBlock()) {
            throw new VolumeException("only local and csi volumes support volumeMode Block");
        } else if (spec.getNfs() != null) {
            return new NfsMounter(use, bound.volumeName(), spec.getNfs(), bound.mountOptions());
        } else if (spec.getHostPath() == null) {
            throw new VolumeException(
                    "only local, hostPath, nfs and csi PersistentVolumes are supported");
        } else if (!bound.mountOptions().isEmpty()) {
            throw new VolumeException("mount options are not supported for this volume type");
        }
        return () -> {
            prepareHostPath(use.pod(), spec.getHostPath());
            return Path.of(HostPaths.absolute(spec.getHostPath()));
        };
    }

    /** A pod with {@code nodeName} has not passed the scheduler's check of this access mode. */
    private void reserve(PodVolume use, String volume) throws InterruptedException {
        reserving.lockInterruptibly();
        try {
            if (!use.directory().reserve(volume)) {
                throw new VolumeException(
                        "volume uses the ReadWriteOncePod access mode and is already in use by another pod");
            }
        } catch (IOException e) {
            throw new VolumeException("cannot reserve the volume for this pod: " + e, e);
        } finally {
            reserving.unlock();
        }
    }

    Unstaging unstaging(String podUid, VolumeFence fence) {
        return new Unstaging(
                podUid, new PodDirectory(root.own().resolve("pods"), podUid), csiVolumes, fence);
    }

    boolean needsGuard(Pod pod) throws InterruptedException {
        var proofs = EnumSet.noneOf(VolumeProof.class);
        for (Volume volume : pod.getSpec().getVolumes()) {
            if (BoundClaim.findName(pod, volume).isEmpty()) {
                proofs.add(VolumeProof.of(volume));
                continue;
            }
            var bound = BoundClaim.read(context.client(), pod, volume);
            if (bound.isPinnedTo(context.nodeName())) {
                return false;
            }
            proofs.add(readProof(bound.volume()));
        }
        return proofs.contains(VolumeProof.UNSTAGE_OR_RESET);
    }

    private VolumeProof readProof(PersistentVolume bound) throws InterruptedException {
        var csi = bound.getSpec().getCsi();
        Optional<CSIDriver> driver =
                csi == null
                        ? Optional.empty()
                        : context.client().resource(CSIDriver.class).find("", csi.getDriver());
        return VolumeProof.of(
                bound,
                _ ->
                        driver.map(found ->
                                VolumeProof.Driver.of(
                                        found.getMetadata(), found.getSpec().getAttachRequired())));
    }

    void release(String podUid) throws IOException, InterruptedException {
        csiVolumes.release(podUid);
    }

    @Override
    public void close() {
        attachments.close();
        plugins.close();
    }
}
