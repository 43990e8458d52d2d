package io.trireme.node.kubelet.worker;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.env.ContainerConfigException;
import io.trireme.node.kubelet.plugin.DeviceException;
import io.trireme.node.kubelet.plugin.PodRecords;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/**
 * The host's user and group IDs for pods with {@code hostUsers: false}. Each pod has a range of its
 * own, which is on disk before its sandbox starts. Any thread may call it.
 */
final class UserNamespaces {
    private static final int IDS_PER_POD = 1 << 16;
    private static final long ID_END = 0xFFFF_0000L;

    /** Above the IDs that useradd hands out, and within those that systemd leaves to containers. */
    private static final Pool DEFAULT_POOL = new Pool(0x4000_0000L, 0x3000_0000L);

    private static final Pattern ENTRY = Pattern.compile("kubelet:(\\d{1,10}):(\\d{1,10})");

    record Range(long hostId) {}

    private record Pool(long first, long count) {}

    private final PodRecords<Range> records;
    private final Path etc;
    private final ReentrantLock allocation = new ReentrantLock();

    /**
     * @param etc has the files subuid and subgid
     */
    UserNamespaces(Path kubeletDirectory, Path etc) {
        this.records = new PodRecords<>(kubeletDirectory, "user-namespace.json", Range[].class);
        this.etc = etc;
    }

    static boolean isNeededBy(Pod pod) {
        return Boolean.FALSE.equals(pod.getSpec().getHostUsers());
    }

    void restore(Set<String> podUids) {
        records.restore(podUids);
    }

    /** Call it only while nothing of the pod runs. A pod keeps the range that it has. */
    void allocate(Pod pod) throws IOException {
        String uid = pod.getMetadata().getUid();
        if (!isNeededBy(pod) || !records.of(uid).isEmpty()) {
            return;
        }
        Pool pool = readPool();
        allocation.lock();
        try {
            var taken = Set.copyOf(records.ofOthers(uid));
            Range free =
                    LongStream.range(0, pool.count() / IDS_PER_POD)
                            .mapToObj(index -> new Range(pool.first() + index * IDS_PER_POD))
                            .filter(range -> !taken.contains(range))
                            .findFirst()
                            .orElseThrow(() ->
                                    new ContainerConfigException(
                                            "all IDs of the user kubelet in "
                                                    + etc.resolve("subuid")
                                                    + " are in use"));
            records.write(uid, List.of(free));
        } catch (DeviceException e) {
            throw new ContainerConfigException(e.getMessage(), e);
        } finally {
            allocation.unlock();
        }
    }

    void release(String podUid) {
        records.write(podUid, List.of());
    }

    Cri.PodSandboxConfig configure(Pod pod, Cri.PodSandboxConfig config) {
        if (!isNeededBy(pod)) {
            return config;
        }
        var security = config.getLinux().getSecurityContext().toBuilder();
        security.setNamespaceOptions(withMapping(security.getNamespaceOptions(), mapping(pod)));
        return config.toBuilder()
                .setLinux(config.getLinux().toBuilder().setSecurityContext(security))
                .build();
    }

    /** Mounts are mapped too, so files keep their owners whichever range a pod gets. */
    Cri.ContainerConfig configure(Pod pod, Cri.ContainerConfig config) {
        if (!isNeededBy(pod)) {
            return config;
        }
        Cri.IDMapping mapping = mapping(pod);
        var security = config.getLinux().getSecurityContext().toBuilder();
        security.setNamespaceOptions(withMapping(security.getNamespaceOptions(), mapping));
        var mapped = config.toBuilder().clearMounts();
        for (Cri.Mount mount : config.getMountsList()) {
            mapped.addMounts(mount.toBuilder().addUidMappings(mapping).addGidMappings(mapping));
        }
        return mapped.setLinux(config.getLinux().toBuilder().setSecurityContext(security)).build();
    }

    private static Cri.NamespaceOption withMapping(
            Cri.NamespaceOption options, Cri.IDMapping mapping) {
        return options.toBuilder()
                .setUsernsOptions(
                        Cri.UserNamespace.newBuilder()
                                .setMode(Cri.NamespaceMode.POD)
                                .addUids(mapping)
                                .addGids(mapping))
                .build();
    }

    private Cri.IDMapping mapping(Pod pod) {
        List<Range> own = records.of(pod.getMetadata().getUid());
        if (own.isEmpty()) {
            throw new ContainerConfigException(
                    "the record of the pod's user namespace is lost; delete the pod");
        }
        return Cri.IDMapping.newBuilder()
                .setHostId((int) own.getFirst().hostId())
                .setLength(IDS_PER_POD)
                .build();
    }

    private Pool readPool() throws IOException {
        List<String> users = entries("subuid");
        if (!users.equals(entries("subgid")) || users.size() > 1) {
            throw new ContainerConfigException(
                    "the user kubelet needs one line, the same in %s and subgid"
                            .formatted(etc.resolve("subuid")));
        }
        if (users.isEmpty()) {
            return DEFAULT_POOL;
        }
        var entry = ENTRY.matcher(users.getFirst());
        if (entry.matches()) {
            var pool = new Pool(Long.parseLong(entry.group(1)), Long.parseLong(entry.group(2)));
            if (pool.first() > 0
                    && pool.first() % IDS_PER_POD == 0
                    && pool.first() + pool.count() <= ID_END) {
                return pool;
            }
        }
        throw new ContainerConfigException(
                "%s has \"%s\"; the range must begin at a positive multiple of %d, and end by %d"
                        .formatted(etc.resolve("subuid"), users.getFirst(), IDS_PER_POD, ID_END));
    }

    private List<String> entries(String file) throws IOException {
        return PodFiles.readIfExists(etc.resolve(file))
                .lines()
                .map(String::strip)
                .filter(line -> line.startsWith("kubelet:"))
                .toList();
    }
}
