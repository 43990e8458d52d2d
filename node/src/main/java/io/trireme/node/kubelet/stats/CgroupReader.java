package io.trireme.node.kubelet.stats;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The statistics of cgroups. A cgroup is named by its path, relative to a hierarchy's root. */
sealed interface CgroupReader permits CgroupV1Reader, CgroupV2Reader {
    Path ROOT = Path.of("");

    /**
     * @param sys usually {@code /sys}
     */
    static CgroupReader of(Path sys) {
        Path mount = sys.resolve("fs/cgroup");
        var devices = new BlockDevices(sys);
        return Files.exists(mount.resolve("cgroup.controllers"))
                ? new CgroupV2Reader(mount, devices)
                : new CgroupV1Reader(mount, devices);
    }

    /** The cgroup's directory in the hierarchy of the memory controller. */
    Path directory(Path cgroup);

    /** Empty if the cgroup is gone, and for the root of version 2, which lacks the counters. */
    Optional<CgroupUsage> findUsage(Path cgroup, Instant now);

    CgroupDetails details(Path cgroup);

    default Optional<Path> findExisting(List<Path> cgroups) {
        return cgroups.stream().filter(one -> Files.isDirectory(directory(one))).findFirst();
    }

    /** The cgroup of a container. Each runtime and driver decorates the id in its own way. */
    default Optional<Path> findContainer(Path pod, String id) {
        try (var children = Files.newDirectoryStream(directory(pod))) {
            for (Path child : children) {
                String name = child.getFileName().toString();
                // CRI-O keeps its monitor process in a sibling with the same id.
                if (name.contains(id) && !name.contains("conmon")) {
                    return Optional.of(pod.resolve(name));
                }
            }
            return Optional.empty();
        } catch (IOException | DirectoryIteratorException _) {
            // The pod was removed meanwhile.
            return Optional.empty();
        }
    }

    /** The ids of the processes directly in a cgroup. */
    default List<String> processes(Path cgroup) {
        return KernelFile.find(directory(cgroup).resolve("cgroup.procs"))
                .map(file -> file.text().lines().toList())
                .orElse(List.of());
    }
}
