package io.trireme.node.kubelet.volume;

import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.fabric8.kubernetes.api.model.storage.CSIDriverSpec;
import io.trireme.node.kubelet.csi.CsiPlugin;
import io.trireme.node.kubelet.csi.v1.Csi;
import io.trireme.node.kubelet.csi.v1.Csi.NodeServiceCapability.RPC;
import io.trireme.node.kubelet.plugin.PluginException;
import io.trireme.node.kubelet.stats.FsStats;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** One pod's CSI volume: the wait for its attachment, staging, publishing and expansion. */
final class CsiMounter implements Mounter {
    private final PodVolume use;
    private final CsiSource source;
    private final CsiVolumes volumes;
    private final Attachments attachments;
    private final CsiCredentials credentials;
    private final Optional<NodeExpansion> expansion;

    // Set by mount().
    private CSIDriverSpec driver;
    private CsiRecord record;
    private Map<String, String> publishContext;

    CsiMounter(PodVolume use, CsiSource source, CsiVolumes volumes, Attachments attachments) {
        this.use = use;
        this.source = source;
        this.volumes = volumes;
        this.attachments = attachments;
        this.credentials = new CsiCredentials(use);
        this.expansion = source.bound().map(bound -> new NodeExpansion(use, bound));
    }

    @Override
    public Path mount() throws IOException, InterruptedException {
        driver =
                use.context()
                        .client()
                        .resource(CSIDriver.class)
                        .find("", source.id().driver())
                        .map(CSIDriver::getSpec)
                        .orElseGet(CSIDriverSpec::new);
        record = source.record(driver);
        var _ = plugin();
        use.directory().open(List.of()).close();
        volumes.use(use.podUid(), record);
        publishContext = record.attached() ? attachments.await(source.id()) : Map.of();
        CsiPlugin plugin = plugin();
        Path target = volumes.onNode(record.target(use.podUid()));
        volumes.mount(
                use.podUid(),
                record,
                () -> {
                    if (isStaged(plugin)) {
                        volumes.stageOnce(source.id(), () -> stage(plugin));
                    }
                    prepareTarget(target);
                    publish(plugin);
                });
        Optional<FsGroup> fsGroup = FsGroup.of(use.pod());
        if (fsGroup.isPresent() && !isReadOnly() && source.takesFsGroup(plugin, driver)) {
            Blocking.run(() -> fsGroup.get().apply(target));
        }
        return target;
    }

    @Override
    public void refresh() throws IOException, InterruptedException {
        if (expansion.isPresent() && !isReadOnly()) {
            expandIfDue(expansion.get());
        }
        if (Boolean.TRUE.equals(driver.getRequiresRepublish())) {
            volumes.locked(source.id(), () -> publish(plugin()));
        }
    }

    private CsiPlugin plugin() {
        return volumes.requirePlugin(source.id().driver());
    }

    private boolean isReadOnly() {
        return use.readOnly() || Boolean.TRUE.equals(source.spec().getReadOnly());
    }

    private boolean isStaged(CsiPlugin plugin) {
        return !record.inline() && plugin.supports(RPC.Type.STAGE_UNSTAGE_VOLUME);
    }

    private String stagingPath(CsiPlugin plugin) throws IOException {
        return isStaged(plugin) ? volumes.forDriver(plugin, record.staging()) : "";
    }

    private String targetPath(CsiPlugin plugin) throws IOException {
        return volumes.forDriver(plugin, record.target(use.podUid()));
    }

    private void stage(CsiPlugin plugin) throws IOException, InterruptedException {
        var request =
                Csi.NodeStageVolumeRequest.newBuilder()
                        .setVolumeId(record.handle())
                        .putAllPublishContext(publishContext)
                        .setStagingTargetPath(stagingPath(plugin))
                        .setVolumeCapability(source.capability(plugin, FsGroup.of(use.pod())))
                        .putAllSecrets(credentials.secrets(source.spec().getNodeStageSecretRef()))
                        .putAllVolumeContext(source.spec().getVolumeAttributes());
        Path staging = volumes.onNode(record.staging());
        if (!MountTable.isMountPoint(staging)) {
            Files.createDirectories(staging);
        }
        if (!record.block()) {
            writeVolumeData(staging);
        }
        try {
            var _ = plugin.call(node -> node.nodeStageVolume(request.build()));
        } catch (PluginException e) {
            throw new VolumeException("NodeStageVolume failed: " + e.getMessage(), e);
        }
    }

    /** The driver creates the target itself. */
    private void prepareTarget(Path target) throws IOException {
        volumes.use(use.podUid(), record.asPublished());
        Files.createDirectories(target.getParent());
        if (!record.block()) {
            writeVolumeData(target);
        }
    }

    private void writeVolumeData(Path mountPoint) throws IOException {
        Files.write(
                mountPoint.resolveSibling("vol_data.json"),
                record.volumeData(use.context().nodeName()));
    }

    private void publish(CsiPlugin plugin) throws IOException, InterruptedException {
        var request =
                Csi.NodePublishVolumeRequest.newBuilder()
                        .setVolumeId(record.handle())
                        .putAllPublishContext(publishContext)
                        .setStagingTargetPath(stagingPath(plugin))
                        .setTargetPath(targetPath(plugin))
                        .setVolumeCapability(source.capability(plugin, FsGroup.of(use.pod())))
                        .setReadonly(isReadOnly())
                        .putAllSecrets(credentials.secrets(source.spec().getNodePublishSecretRef()))
                        .putAllVolumeContext(source.volumeContext(use.pod(), driver));
        Optional<String> tokens = credentials.findTokens(driver);
        if (tokens.isPresent() && Boolean.TRUE.equals(driver.getServiceAccountTokenInSecrets())) {
            request.putSecrets(CsiCredentials.TOKENS, tokens.get());
        } else if (tokens.isPresent()) {
            request.putVolumeContext(CsiCredentials.TOKENS, tokens.get());
        }
        var _ = plugin.call(node -> node.nodePublishVolume(request.build()));
    }

    private void expandIfDue(NodeExpansion expansion) throws IOException, InterruptedException {
        CsiPlugin plugin = plugin();
        if (!plugin.supports(RPC.Type.EXPAND_VOLUME)) {
            return;
        }
        expansion.runIfDue(bytes -> {
            var request =
                    Csi.NodeExpandVolumeRequest.newBuilder()
                            .setVolumeId(record.handle())
                            .setVolumePath(targetPath(plugin))
                            .setStagingTargetPath(stagingPath(plugin))
                            .setCapacityRange(
                                    Csi.CapacityRange.newBuilder().setRequiredBytes(bytes))
                            .setVolumeCapability(source.capability(plugin, Optional.empty()))
                            .putAllSecrets(
                                    credentials.secrets(source.spec().getNodeExpandSecretRef()));
            volumes.locked(
                    source.id(), () -> plugin.call(node -> node.nodeExpandVolume(request.build())));
        });
    }

    @Override
    public Optional<FsStats> findUsage(Path mounted) throws IOException, InterruptedException {
        CsiPlugin plugin = plugin();
        if (!plugin.supports(RPC.Type.GET_VOLUME_STATS)) {
            return Optional.empty();
        }
        var request =
                Csi.NodeGetVolumeStatsRequest.newBuilder()
                        .setVolumeId(record.handle())
                        .setVolumePath(targetPath(plugin));
        var usage = plugin.call(node -> node.nodeGetVolumeStats(request.build())).getUsageList();
        Csi.VolumeUsage bytes = usage(usage, Csi.VolumeUsage.Unit.BYTES);
        Csi.VolumeUsage inodes = usage(usage, Csi.VolumeUsage.Unit.INODES);
        return Optional.of(
                new FsStats(
                        use.context().clock().instant(),
                        bytes.getAvailable(),
                        bytes.getTotal(),
                        bytes.getUsed(),
                        inodes.getAvailable(),
                        inodes.getTotal(),
                        inodes.getUsed()));
    }

    private static Csi.VolumeUsage usage(List<Csi.VolumeUsage> all, Csi.VolumeUsage.Unit unit) {
        return all.stream()
                .filter(usage -> usage.getUnit() == unit)
                .filter(usage ->
                        usage.getAvailable() >= 0 && usage.getTotal() >= 0 && usage.getUsed() >= 0)
                .findFirst()
                .orElse(Csi.VolumeUsage.getDefaultInstance());
    }
}
