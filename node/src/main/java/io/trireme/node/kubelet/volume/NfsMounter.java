package io.trireme.node.kubelet.volume;

import io.fabric8.kubernetes.api.model.NFSVolumeSource;
import io.trireme.node.kubelet.stats.FileSystems;
import io.trireme.node.kubelet.stats.FsStats;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** An NFS export. The node needs {@code mount.nfs}. */
record NfsMounter(PodVolume use, String name, NFSVolumeSource source, List<String> mountOptions)
        implements Mounter {
    @Override
    public Path mount() throws IOException, InterruptedException {
        Path target = MountProgram.prepareTarget(use.directory(), "nfs", name);
        if (!MountTable.isMountPoint(target)) {
            MountProgram.run(command(target));
        }
        return target;
    }

    @Override
    public Optional<FsStats> findUsage(Path mounted) throws IOException, InterruptedException {
        return Blocking.read(() -> FileSystems.find(mounted, use.context().clock().instant()));
    }

    List<String> command(Path target) {
        var options = new ArrayList<>(mountOptions);
        if (use.readOnly() || Boolean.TRUE.equals(source.getReadOnly())) {
            options.add("ro");
        }
        return MountProgram.command("nfs", options, export(), target);
    }

    private String export() {
        String server = source.getServer();
        boolean bareIpv6 = server.contains(":") && !server.startsWith("[");
        return (bareIpv6 ? "[" + server + "]" : server) + ":" + source.getPath();
    }
}
