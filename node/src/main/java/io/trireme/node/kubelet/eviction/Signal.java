package io.trireme.node.kubelet.eviction;

import io.trireme.node.kubelet.pod.NodeState;
import io.trireme.node.kubelet.stats.ContainerStats;
import io.trireme.node.kubelet.stats.FsStats;
import io.trireme.node.kubelet.stats.MemoryStats;
import io.trireme.node.kubelet.stats.NodeStats;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A resource of the node that a threshold can name. Memory comes first, and is relieved first. */
public enum Signal {
    MEMORY("memory.available", NodeState.MEMORY_PRESSURE, "memory"),
    /** The room below the memory limit of all pods. It has the thresholds of {@link #MEMORY}. */
    PODS_MEMORY("allocatableMemory.available", NodeState.MEMORY_PRESSURE, "memory"),
    NODE_FS("nodefs.available", NodeState.DISK_PRESSURE, "ephemeral-storage"),
    NODE_FS_INODES("nodefs.inodesFree", NodeState.DISK_PRESSURE, "inodes"),
    IMAGE_FS("imagefs.available", NodeState.DISK_PRESSURE, "ephemeral-storage"),
    IMAGE_FS_INODES("imagefs.inodesFree", NodeState.DISK_PRESSURE, "inodes"),
    PIDS("pid.available", NodeState.PID_PRESSURE, "pids");

    record Observation(long available, long capacity) {}

    final String flagName;
    final String condition;
    final String resource;

    Signal(String flagName, String condition, String resource) {
        this.flagName = flagName;
        this.condition = condition;
        this.resource = resource;
    }

    static Signal parse(String name) {
        List<Signal> known = Stream.of(values()).filter(signal -> signal != PODS_MEMORY).toList();
        return known.stream()
                .filter(signal -> signal.flagName.equals(name))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "unsupported eviction signal \"%s\"; the signals are %s"
                                        .formatted(
                                                name,
                                                known.stream()
                                                        .map(signal -> signal.flagName)
                                                        .collect(Collectors.joining(", ")))));
    }

    boolean isDisk() {
        return condition.equals(NodeState.DISK_PRESSURE);
    }

    /** Empty if the signal cannot be measured, like the inodes of Btrfs. */
    Optional<Observation> observe(NodeStats node) {
        Optional<Observation> observed =
                switch (this) {
                    case MEMORY -> memory(node.memory());
                    case PODS_MEMORY ->
                            node.systemContainers().stream()
                                    .filter(container -> container.name().equals(NodeStats.PODS))
                                    .findFirst()
                                    .flatMap(ContainerStats::memory)
                                    .flatMap(Signal::memory);
                    case NODE_FS -> node.fs().map(Signal::space);
                    case NODE_FS_INODES -> node.fs().map(Signal::inodes);
                    case IMAGE_FS -> node.imageFs().map(Signal::space);
                    case IMAGE_FS_INODES -> node.imageFs().map(Signal::inodes);
                    case PIDS ->
                            node.rlimit()
                                    .map(pids ->
                                            new Observation(
                                                    pids.maxPid() - pids.runningProcesses(),
                                                    pids.maxPid()));
                };
        return observed.filter(observation -> observation.capacity() > 0);
    }

    private static Optional<Observation> memory(MemoryStats memory) {
        return memory.availableBytes().stream()
                .mapToObj(available ->
                        new Observation(available, available + memory.workingSetBytes()))
                .findFirst();
    }

    private static Observation space(FsStats fs) {
        return new Observation(fs.availableBytes(), fs.capacityBytes());
    }

    private static Observation inodes(FsStats fs) {
        return new Observation(fs.inodesFree(), fs.inodes());
    }
}
