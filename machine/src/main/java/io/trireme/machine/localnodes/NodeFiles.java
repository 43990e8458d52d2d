package io.trireme.machine.localnodes;

import io.trireme.config.pki.PrivateFolder;
import io.trireme.machine.cluster.AddressPlan;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.node.kubelet.image.BusyboxImages;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The files in a node's directory, which {@code node-init.sh} and containerd read. */
record NodeFiles(LocalCluster cluster, String node) {
    /** The agent's data directory, as the node sees it. */
    static final String AGENT_DATA = "/var/lib/trireme";

    private static final String INIT = "node-init.sh";

    Path directory() {
        return cluster.folder().resolve(node);
    }

    Path init() {
        return directory().resolve(INIT);
    }

    Path containerdConfiguration() {
        return directory().resolve("containerd.toml");
    }

    /** Prepares the directory for a boot. */
    void write() throws IOException {
        // containerd forgot the last boot's sandboxes, so nothing would release their addresses.
        for (String name : List.of(AGENT_DATA + "/ipam", "/var/lib/cni")) {
            Path stale = directory().resolve(name.substring(1));
            if (Files.exists(stale)) {
                PrivateFolder.delete(stale);
            }
        }
        for (String name : List.of("var/lib", "var/log", "tmp")) {
            Files.createDirectories(directory().resolve(name));
        }
        Files.setAttribute(directory().resolve("tmp"), "unix:mode", 0b1_111_111_111);
        Files.createDirectories(cluster.folder().resolve("certs.d"));
        try (var script = NodeFiles.class.getResourceAsStream(INIT)) {
            Files.write(init(), script.readAllBytes());
        }
        Files.writeString(containerdConfiguration(), containerdToml(Prerequisites.cniDirectory()));
        Files.writeString(directory().resolve("hosts"), hosts());
    }

    String resolvConf() {
        return cluster.layout().uplink() ? "nameserver " + ClusterNetwork.UPLINK_DNS + "\n" : "";
    }

    /**
     * Version 2 is the newest that containerd 1.6 reads; 2.x migrates it. The root is on the node's
     * tmpfs: overlayfs then works whatever file system holds the cluster's directory, and removing
     * a container does not sync the disk.
     */
    private static String containerdToml(Path cniPlugins) {
        return """
        # Written by `trireme up` when the node boots.
        version = 2
        root = "/run/containerd-root"
        state = "/run/containerd"
        imports = []
        # This plugin would create /opt/containerd on the host.
        disabled_plugins = ["io.containerd.internal.v1.opt"]

        [plugins."io.containerd.grpc.v1.cri"]
        sandbox_image = "%s"
        # Lowering an OOM score needs CAP_SYS_RESOURCE, which root in a container may lack.
        restrict_oom_score_adj = true
        # Profiles would be loaded for the whole machine.
        disable_apparmor = true
        cni = { bin_dir = "%s", conf_dir = "/etc/cni/net.d" }
        registry = { config_path = "/run/trireme/cluster/certs.d" }
        """
                .formatted(BusyboxImages.PAUSE, cniPlugins);
    }

    private String hosts() {
        var hosts = new StringBuilder("127.0.0.1 localhost\n::1 localhost\n");
        var addresses = new AddressPlan(cluster.layout());
        for (String name : cluster.layout().nodes()) {
            hosts.append(addresses.node(name)).append(' ').append(name).append('\n');
        }
        return hosts.toString();
    }
}
