package io.trireme.node.kubelet.cgroup;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.Amounts;
import io.trireme.api.pod.PodResources;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.pod.ResourceLimits;
import io.trireme.node.linux.Commands;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/** The cgroups of all pods and of their QoS classes. Only a pod's worker changes its cgroup. */
public final class PodCgroups {
    public static final Path MOUNT = Path.of("/sys/fs/cgroup");

    private static final List<CgroupName> CLASSES =
            List.of(CgroupName.KUBEPODS, CgroupName.BURSTABLE, CgroupName.BEST_EFFORT);

    /** Takes the place of a pod's uid. */
    private static final String PROBE = "probe";

    private final CgroupFileSystem files;
    private final SystemdSlices slices;
    private final ResourceLimits nodeLimits;
    private final BooleanSupplier systemd;
    private final ReentrantLock lock = new ReentrantLock();

    /** The limits that were written, so that a sync without a change writes nothing. */
    private final Map<Path, ResourceLimits> applied = new ConcurrentHashMap<>();

    /** By pod uid. The Burstable class weighs as much as its pods together. */
    private final Map<String, Long> burstableMillicores = new HashMap<>();

    /**
     * @param mount usually {@code /sys/fs/cgroup}
     * @param nodeLimits of all pods together
     * @param systemd whether the runtime uses the systemd cgroup driver
     */
    public PodCgroups(Path mount, ResourceLimits nodeLimits, BooleanSupplier systemd) {
        this(mount, nodeLimits, systemd, new Commands());
    }

    PodCgroups(Path mount, ResourceLimits nodeLimits, BooleanSupplier systemd, Commands commands) {
        this.files = new CgroupFileSystem(mount);
        this.slices = new SystemdSlices(commands, files.isUnified());
        this.nodeLimits = nodeLimits;
        this.systemd = systemd;
    }

    /** The reason why this kernel can run no pod, with the remedy. */
    public static Optional<String> findKernelProblem(Path mount) throws IOException {
        var files = new CgroupFileSystem(mount);
        for (String name : List.of("cpu", "memory")) {
            if (!files.hasController(name)) {
                return Optional.of(
                        "%1$s has no %2$s controller; add cgroup_enable=%2$s to the kernel's command line (Raspberry Pi OS: /boot/firmware/cmdline.txt), remove any cgroup_disable, and reboot"
                                .formatted(mount, name));
            }
        }
        return Optional.empty();
    }

    /** Removes the cgroups of all pods and classes, under either driver. No pod may be left. */
    public static void removeAll(Path mount) throws IOException, InterruptedException {
        var files = new CgroupFileSystem(mount);
        Path slice = CgroupName.KUBEPODS.path(true);
        if (files.exists(slice)) {
            new SystemdSlices(new Commands(), files.isUnified()).stop(List.of(slice));
        }
        for (Path cgroup : CgroupPaths.ofAllPods()) {
            files.remove(cgroup);
        }
    }

    /** On cgroup v2, an OOM kill ends all processes of a container, and no container swaps. */
    public Cri.ContainerConfig configure(Cri.ContainerConfig config) {
        if (!files.isUnified()) {
            return config;
        }
        var resources =
                config.getLinux().getResources().toBuilder().putUnified("memory.oom.group", "1");
        if (files.exists(path(CgroupName.KUBEPODS).resolve("memory.swap.max"))) {
            resources.putUnified("memory.swap.max", "0");
        }
        return config.toBuilder()
                .setLinux(config.getLinux().toBuilder().setResources(resources))
                .build();
    }

    /** The parent of the pod's containers, as the runtime expects it. */
    public String parentOf(Pod pod) {
        return "/" + path(CgroupName.ofClass(pod).pod(pod.getMetadata().getUid()));
    }

    /** Creates the pod's cgroup if necessary, and sets its limits. */
    public void apply(Pod pod, ResourceLimits limits) throws IOException, InterruptedException {
        String uid = pod.getMetadata().getUid();
        CgroupName qosClass = CgroupName.ofClass(pod);
        lock.lockInterruptibly();
        try {
            if (qosClass.equals(CgroupName.BURSTABLE)) {
                burstableMillicores.put(uid, PodResources.requests(pod).amount(Amounts.CPU));
            }
            applyClasses();
        } finally {
            lock.unlock();
        }
        apply(qosClass.pod(uid), limits);
    }

    /** Creates and removes a cgroup like a pod's, to show that this node can. */
    public void probe() throws IOException, InterruptedException {
        lock.lockInterruptibly();
        try {
            applyClasses();
        } finally {
            lock.unlock();
        }
        for (CgroupName qosClass : CLASSES) {
            CgroupName name = qosClass.pod(PROBE);
            applied.remove(path(name));
            apply(name, ResourceLimits.of(0, 0, 0));
        }
        remove(PROBE);
    }

    /** The number of the pod's processes that the OOM killer has ended, if the kernel counts it. */
    public long oomKills(Pod pod) throws IOException {
        return files.oomKills(path(CgroupName.ofClass(pod).pod(pod.getMetadata().getUid())));
    }

    /** Call it only while nothing of the pod runs. Returns whether the limits are enforced. */
    public boolean limitHugePages(Pod pod, List<Cri.HugepageLimit> limits) throws IOException {
        return limits.isEmpty()
                || files.limitHugePages(
                        path(CgroupName.ofClass(pod).pod(pod.getMetadata().getUid())), limits);
    }

    public void remove(String podUid) throws IOException, InterruptedException {
        var cgroups = CLASSES.stream().map(qosClass -> path(qosClass.pod(podUid))).toList();
        for (Path cgroup : cgroups) {
            applied.remove(cgroup);
            files.remove(cgroup);
        }
        if (systemd.getAsBoolean()) {
            slices.stop(cgroups);
        }
        lock.lockInterruptibly();
        try {
            if (burstableMillicores.remove(podUid) != null) {
                applyClasses();
            }
        } finally {
            lock.unlock();
        }
    }

    private void applyClasses() throws IOException, InterruptedException {
        long burstable = burstableMillicores.values().stream().mapToLong(Long::longValue).sum();
        apply(CgroupName.KUBEPODS, nodeLimits);
        apply(CgroupName.BURSTABLE, ResourceLimits.of(burstable, 0, 0));
        apply(CgroupName.BEST_EFFORT, ResourceLimits.of(0, 0, 0));
    }

    private void apply(CgroupName name, ResourceLimits wanted)
            throws IOException, InterruptedException {
        Path cgroup = path(name);
        var limits = systemd.getAsBoolean() ? SystemdSlices.rounded(wanted) : wanted;
        if (!limits.equals(applied.get(cgroup))) {
            applied.remove(cgroup);
            if (systemd.getAsBoolean()) {
                slices.apply(cgroup, limits);
            }
            // systemd writes the files later, and does not report a value that the kernel rejects.
            files.apply(cgroup, limits);
            applied.put(cgroup, limits);
        }
    }

    private Path path(CgroupName name) {
        return name.path(systemd.getAsBoolean());
    }
}
