package io.trireme.node.kubelet.cgroup;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.Amounts;
import io.trireme.api.pod.PodResources;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.pod.ResourceLimits;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/** The cgroups of all pods and of their QoS classes. Any thread may call it. */
public final class PodCgroups {
    private final CgroupFileSystem files;
    private final ResourceLimits nodeLimits;
    private final BooleanSupplier systemd;
    private final ReentrantLock lock = new ReentrantLock();

    /** The limits that were written, so that a sync without a change writes nothing. */
    private final Map<CgroupName, ResourceLimits> applied = new HashMap<>();

    /** By pod uid. The Burstable class weighs as much as its pods together. */
    private final Map<String, Long> burstableMillicores = new HashMap<>();

    /**
     * @param mount usually {@code /sys/fs/cgroup}
     * @param nodeLimits of all pods together
     * @param systemd whether the runtime uses systemd's names
     */
    public PodCgroups(Path mount, ResourceLimits nodeLimits, BooleanSupplier systemd) {
        this.files = new CgroupFileSystem(mount);
        this.nodeLimits = nodeLimits;
        this.systemd = systemd;
    }

    /** The parent of the pod's containers, as the runtime expects it. */
    public String parentOf(Pod pod) {
        return "/" + path(CgroupName.ofClass(pod).pod(pod.getMetadata().getUid()));
    }

    /** Creates the pod's cgroup if necessary, and sets its limits. */
    public void apply(Pod pod, ResourceLimits limits) throws IOException {
        String uid = pod.getMetadata().getUid();
        CgroupName qosClass = CgroupName.ofClass(pod);
        lock.lock();
        try {
            if (qosClass.equals(CgroupName.BURSTABLE)) {
                burstableMillicores.put(uid, PodResources.requests(pod).amount(Amounts.CPU));
            }
            applyClasses();
            apply(qosClass.pod(uid), limits);
        } finally {
            lock.unlock();
        }
    }

    /** Call it only while nothing of the pod runs. Returns whether the limits are enforced. */
    public boolean limitHugePages(Pod pod, List<Cri.HugepageLimit> limits) throws IOException {
        return limits.isEmpty()
                || files.limitHugePages(
                        path(CgroupName.ofClass(pod).pod(pod.getMetadata().getUid())), limits);
    }

    public void remove(String podUid) throws IOException {
        lock.lock();
        try {
            for (var qosClass :
                    List.of(CgroupName.KUBEPODS, CgroupName.BURSTABLE, CgroupName.BEST_EFFORT)) {
                applied.remove(qosClass.pod(podUid));
                files.remove(path(qosClass.pod(podUid)));
            }
            if (burstableMillicores.remove(podUid) != null) {
                applyClasses();
            }
        } finally {
            lock.unlock();
        }
    }

    private void applyClasses() throws IOException {
        long burstable = burstableMillicores.values().stream().mapToLong(Long::longValue).sum();
        apply(CgroupName.KUBEPODS, nodeLimits);
        apply(CgroupName.BURSTABLE, ResourceLimits.of(burstable, 0, 0));
        apply(CgroupName.BEST_EFFORT, ResourceLimits.of(0, 0, 0));
    }

    private void apply(CgroupName name, ResourceLimits limits) throws IOException {
        if (!limits.equals(applied.get(name))) {
            applied.remove(name);
            files.apply(path(name), limits);
            applied.put(name, limits);
        }
    }

    private Path path(CgroupName name) {
        return name.path(systemd.getAsBoolean());
    }
}
