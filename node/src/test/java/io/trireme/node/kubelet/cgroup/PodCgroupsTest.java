package io.trireme.node.kubelet.cgroup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.pod.HugePages;
import io.trireme.node.kubelet.pod.ResourceLimits;
import io.trireme.node.kubelet.pod.Scene;
import io.trireme.node.linux.Commands;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The files that are written, in an ordinary directory. The kernel's view is tested on nodes. */
class PodCgroupsTest {
    @TempDir Path mount;

    private final Pod pod =
            Scene.pod(
                    """
                    {'overhead':{'memory':'1Mi'},'containers':[
                      {'resources':{'requests':{'cpu':'500m'},'limits':{'cpu':'1','memory':'10Mi'}}},
                      {'resources':{'requests':{'cpu':'500m'},'limits':{'memory':'20Mi'}}}]}\
                    """);

    private String read(String file) throws IOException {
        return Files.readString(mount.resolve(file));
    }

    @Test
    void version1LimitsOnlyWhatEveryContainerLimits() throws Exception {
        var cgroups = new PodCgroups(mount, ResourceLimits.of(4000, 0, 0), () -> false);
        cgroups.apply(pod, ResourceLimits.ofPod(pod));
        assertEquals("/kubepods/burstable/podu1", cgroups.parentOf(pod));
        assertEquals("4096", read("cpu/kubepods/cpu.shares"));
        assertEquals("1024", read("cpu/kubepods/burstable/cpu.shares"));
        assertEquals("2", read("cpu/kubepods/besteffort/cpu.shares"));
        assertEquals("-1", read("cpu/kubepods/burstable/podu1/cpu.cfs_quota_us"));
        assertEquals("32505856", read("memory/kubepods/burstable/podu1/memory.limit_in_bytes"));
    }

    @Test
    void version1KeepsAPodWithoutAMemoryLimitFromSwapping() throws Exception {
        var cgroups = new PodCgroups(mount, ResourceLimits.of(4000, 0, 0), () -> false);

        cgroups.apply(pod, ResourceLimits.of(0, 0, 0));

        assertEquals("0", read("memory/kubepods/burstable/podu1/memory.swappiness"));
    }

    @Test
    void hugePagesAreLimitedIfVersion2HasTheController() throws Exception {
        Path controllers = Files.writeString(mount.resolve("cgroup.controllers"), "cpu memory");
        var cgroups = new PodCgroups(mount, ResourceLimits.of(4000, 0, 0), () -> false);
        Pod huge = Scene.pod("{'resources':{'limits':{'hugepages-2Mi':'4Mi'}},'containers':[{}]}");
        var limits = new HugePages(List.of("hugepages-1Gi", "hugepages-2Mi")).limitsOf(huge);
        assertFalse(cgroups.limitHugePages(huge, limits));

        Files.writeString(controllers, "cpu memory hugetlb");
        Path own = Files.createDirectories(mount.resolve("kubepods/burstable/podu1"));
        Path reservations = Files.createFile(own.resolve("hugetlb.2MB.rsvd.max"));
        assertTrue(cgroups.limitHugePages(huge, limits));
        assertEquals("+hugetlb", read("kubepods/burstable/cgroup.subtree_control"));
        assertEquals("0", Files.readString(own.resolve("hugetlb.1GB.max")));
        assertEquals("4194304", Files.readString(own.resolve("hugetlb.2MB.max")));
        assertEquals("4194304", Files.readString(reservations));
    }

    @Test
    void version2WithSystemdUsesSlicesAndWeights() throws Exception {
        Files.createFile(mount.resolve("cgroup.controllers"));
        // As after an agent's restart, the top slice exists.
        String script = "echo \"$*\" >>\"$0\"; case $* in *Start*' kubepods.slice'*) exit 1; esac";
        var commands = new Commands(List.of("sh", "-c", script, mount.resolve("calls").toString()));
        var cgroups = new PodCgroups(mount, ResourceLimits.of(4000, 0, 0), () -> true, commands);
        cgroups.apply(pod, ResourceLimits.ofPod(pod));
        String slice = "kubepods.slice/kubepods-burstable.slice/kubepods-burstable-podu1.slice";
        assertEquals("/" + slice, cgroups.parentOf(pod));
        assertEquals("+cpu +memory", read("kubepods.slice/cgroup.subtree_control"));
        assertEquals("39", read(slice + "/cpu.weight"));
        assertEquals("max 100000", read(slice + "/cpu.max"));
        assertEquals("32505856", read(slice + "/memory.max"));
        cgroups.remove("other");
        String calls = read("calls");
        assertTrue(
                calls.contains("SetUnitProperties sba(sv) kubepods.slice true 4 CPUWeight t 157 "),
                calls);
        assertTrue(
                calls.contains(
                        "kubepods-burstable-podu1.slice replace 4 CPUWeight t 39 CPUQuotaPerSecUSec t 18446744073709551615 MemoryMax t 32505856 "),
                calls);
        assertTrue(
                calls.contains(
                        "systemctl stop kubepods-podother.slice kubepods-burstable-podother.slice "),
                calls);
    }

    @Test
    void containerOnVersion2IsKilledWholeAndDoesNotSwap() throws Exception {
        assertEquals(Map.of(), containerSettings());
        Files.createFile(mount.resolve("cgroup.controllers"));
        assertEquals(Map.of("memory.oom.group", "1"), containerSettings());
        Files.createFile(
                Files.createDirectory(mount.resolve("kubepods")).resolve("memory.swap.max"));
        assertEquals(Map.of("memory.oom.group", "1", "memory.swap.max", "0"), containerSettings());
    }

    private Map<String, String> containerSettings() {
        return new PodCgroups(mount, ResourceLimits.of(4000, 0, 0), () -> false)
                .configure(Cri.ContainerConfig.getDefaultInstance())
                .getLinux()
                .getResources()
                .getUnifiedMap();
    }

    @Test
    void missingMemoryControllerIsNamedWithItsBootOption() throws Exception {
        Path controllers =
                Files.writeString(mount.resolve("cgroup.controllers"), "cpuset cpu io pids\n");
        assertTrue(
                PodCgroups.findKernelProblem(mount).orElseThrow().contains("cgroup_enable=memory"));
        Files.writeString(controllers, "cpu memory\n");
        assertTrue(PodCgroups.findKernelProblem(mount).isEmpty());
    }

    @Test
    void oomKillsAreReadFromThePodsCgroup() throws Exception {
        Files.writeString(mount.resolve("cgroup.controllers"), "cpu memory");
        var cgroups = new PodCgroups(mount, ResourceLimits.of(4000, 0, 0), () -> false);
        assertEquals(0, cgroups.oomKills(pod));

        cgroups.apply(pod, ResourceLimits.ofPod(pod));
        Files.writeString(
                mount.resolve("kubepods/burstable/podu1/memory.events"),
                "max 40\noom 2\noom_kill 3\noom_group_kill 1\n");

        assertEquals(3, cgroups.oomKills(pod));
    }
}
