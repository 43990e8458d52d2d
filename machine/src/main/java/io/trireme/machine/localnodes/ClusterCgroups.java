package io.trireme.machine.localnodes;

import static java.util.stream.Collectors.joining;

import io.trireme.common.io.Durable;
import io.trireme.config.ConfigException;
import io.trireme.config.admin.RejectedException;
import io.trireme.machine.cluster.LocalCluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The cgroups of a cluster: {@code trireme-ID}, with the children {@code control-plane} and one for
 * each node. Their location depends on the caller of {@code up}, so it is recorded in a file before
 * they are created.
 */
final class ClusterCgroups {
    private static final String CONTROL_PLANE = "control-plane";

    private final LocalCluster cluster;
    private final Path file;
    private final String name;

    ClusterCgroups(LocalCluster cluster) {
        this.cluster = cluster;
        this.file = cluster.folder().resolve("run/cgroups");
        this.name = "trireme-" + cluster.layout().clusterId();
    }

    /** Creates the cluster's and the control plane's cgroup unless they exist. */
    void create() throws IOException, InterruptedException {
        if (!root().exists()) {
            destroy();
            var parent =
                    Cgroup.parentForClusters(
                            Cgroup.MOUNT, Files.readAllLines(Path.of("/proc/self/cgroup")));
            if (!parent.exists()) {
                throw new RejectedException("real nodes need cgroups, mounted at " + Cgroup.MOUNT);
            }
            parent.delegateControllers();
            record(parent.child(name));
        }
        // Each server and node gets the CPU weight of a machine of its own, so that busy pods or a
        // busy host do not cost the servers their leases.
        int servers = cluster.layout().servers().size();
        root().create().delegateControllers();
        root().weigh(servers + cluster.layout().nodes().size());
        controlPlane().create().weigh(servers);
    }

    Cgroup controlPlane() throws IOException {
        return root().child(CONTROL_PLANE);
    }

    Cgroup node(String node) throws IOException {
        return root().child(node);
    }

    /** Kills all processes that are left, and removes all cgroups. */
    void destroy() throws IOException, InterruptedException {
        root().destroy();
        Files.deleteIfExists(file);
    }

    private void record(Cgroup root) throws IOException {
        Durable.write(file, root.directories().stream().map(one -> one + "\n").collect(joining()));
    }

    private Cgroup root() throws IOException {
        List<Path> directories =
                Files.exists(file)
                        ? Files.readAllLines(file).stream().map(Path::of).toList()
                        : List.of();
        for (Path directory : directories) {
            if (!directory.normalize().startsWith(Cgroup.MOUNT) || !directory.endsWith(name)) {
                throw new ConfigException(
                        file
                                + " names \""
                                + directory
                                + "\", which is not a cgroup of this cluster");
            }
        }
        return new Cgroup(directories);
    }
}
