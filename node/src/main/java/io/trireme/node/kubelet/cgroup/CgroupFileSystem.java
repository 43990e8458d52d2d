package io.trireme.node.kubelet.cgroup;

import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.pod.ResourceLimits;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;

/** The mounted cgroup hierarchies, of version 1 or 2. Paths are relative to a hierarchy's root. */
final class CgroupFileSystem {
    private static final String OOM_KILL = "oom_kill ";

    private final Path mount;
    private final boolean unified;

    CgroupFileSystem(Path mount) {
        this.mount = mount;
        this.unified = Files.exists(mount.resolve("cgroup.controllers"));
    }

    boolean isUnified() {
        return unified;
    }

    static long weight(ResourceLimits limits) {
        return 1 + (limits.cpuShares() - 2) * 9999 / 262_142;
    }

    boolean hasController(String name) throws IOException {
        return unified
                ? List.of(Files.readString(mount.resolve("cgroup.controllers")).strip().split(" "))
                        .contains(name)
                : Files.exists(mount.resolve(name));
    }

    /** Whether a cgroup, or a file of one, exists in the memory controller's hierarchy. */
    boolean exists(Path path) {
        return Files.exists((unified ? mount : mount.resolve("memory")).resolve(path));
    }

    /** Creates a cgroup whose parent exists, and sets its limits. */
    void apply(Path cgroup, ResourceLimits limits) throws IOException {
        long quota = limits.cpuQuotaMicros();
        long memory = limits.memoryBytes();
        if (unified) {
            Path directory = Files.createDirectories(mount.resolve(cgroup));
            Files.writeString(directory.resolveSibling("cgroup.subtree_control"), "+cpu +memory");
            write(directory, "cpu.weight", weight(limits));
            write(
                    directory,
                    "cpu.max",
                    (quota == 0 ? "max" : quota) + " " + ResourceLimits.CPU_PERIOD_MICROS);
            write(directory, "memory.max", memory == 0 ? "max" : memory);
        } else {
            Path cpu = Files.createDirectories(mount.resolve("cpu").resolve(cgroup));
            write(cpu, "cpu.shares", limits.cpuShares());
            write(cpu, "cpu.cfs_quota_us", quota == 0 ? -1 : quota);
            Path directory = Files.createDirectories(mount.resolve("memory").resolve(cgroup));
            write(directory, "memory.limit_in_bytes", memory == 0 ? -1 : memory);
            // Version 1 can limit swap only together with memory. New containers inherit this.
            write(directory, "memory.swappiness", 0);
        }
    }

    /** The processes that the OOM killer has ended in a cgroup's subtree. Always 0 on v1. */
    long oomKills(Path cgroup) throws IOException {
        Path events = mount.resolve(cgroup).resolve("memory.events");
        if (!Files.exists(events)) {
            return 0;
        }
        return Files.readAllLines(events).stream()
                .filter(line -> line.startsWith(OOM_KILL))
                .mapToLong(line -> Long.parseLong(line.substring(OOM_KILL.length())))
                .sum();
    }

    /** Returns false if the {@code hugetlb} controller is not available. */
    boolean limitHugePages(Path cgroup, List<Cri.HugepageLimit> limits) throws IOException {
        Path hierarchy = unified ? mount : mount.resolve("hugetlb");
        if (!hasController("hugetlb")) {
            return false;
        }
        Path directory = hierarchy;
        for (Path name : cgroup) {
            if (unified) {
                write(directory, "cgroup.subtree_control", "+hugetlb");
            }
            directory = Files.createDirectories(directory.resolve(name));
        }
        String suffix = unified ? ".max" : ".limit_in_bytes";
        for (var limit : limits) {
            String prefix = "hugetlb." + limit.getPageSize();
            write(directory, prefix + suffix, limit.getLimit());
            // Limit reservations too (Linux 5.7): mmap then fails, instead of a later SIGBUS.
            if (Files.exists(directory.resolve(prefix + ".rsvd" + suffix))) {
                write(directory, prefix + ".rsvd" + suffix, limit.getLimit());
            }
        }
        return true;
    }

    /** Removes a cgroup and its children from every hierarchy. It fails while a process is left. */
    void remove(Path cgroup) throws IOException {
        for (Path hierarchy : unified ? List.of(mount) : directories(mount)) {
            removeTree(hierarchy.resolve(cgroup));
        }
    }

    private static void removeTree(Path cgroup) throws IOException {
        if (Files.isDirectory(cgroup)) {
            for (Path child : directories(cgroup)) {
                removeTree(child);
            }
            Files.deleteIfExists(cgroup);
        }
    }

    private static List<Path> directories(Path parent) throws IOException {
        try (var entries = Files.list(parent)) {
            return entries.filter(entry -> Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS))
                    .toList();
        }
    }

    private static void write(Path directory, String file, Object value) throws IOException {
        Files.writeString(directory.resolve(file), value.toString());
    }
}
