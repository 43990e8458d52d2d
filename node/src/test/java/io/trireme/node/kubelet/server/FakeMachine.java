package io.trireme.node.kubelet.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.trireme.client.json.ObjectCodec;
import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.cri.CriException;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.CloudConfig;
import io.trireme.node.kubelet.KubeletConfig;
import io.trireme.node.kubelet.probe.ProbeMetrics;
import io.trireme.node.kubelet.stats.FsStats;
import io.trireme.node.kubelet.stats.NodeStatistics;
import io.trireme.node.kubelet.stats.PodDirectories;
import io.trireme.node.kubelet.stats.VolumeStats;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** A directory with the kernel's files for one Burstable pod, and a runtime that knows the pod. */
final class FakeMachine implements PodDirectories, AutoCloseable {
    static final Instant NOW = Instant.ofEpochSecond(1_800_000_000);

    private static final String POD =
            """
            {"metadata":{"namespace":"shop","name":"web","uid":"u-1"},
             "spec":{"volumes":[{"name":"cache","emptyDir":{}},
                                {"name":"shm","emptyDir":{"medium":"Memory"}}]},
             "status":{"phase":"Running","qosClass":"Burstable","startTime":"2027-01-15T07:00:00Z",
              "containerStatuses":[
               {"name":"main","image":"web:1","containerID":"containerd://c1",
                "state":{"running":{"startedAt":"2027-01-15T07:00:01Z"}}},
               {"name":"crashed","containerID":"containerd://c2","state":{"waiting":{}}}]}}
            """;

    /** A cgroup version with the driver that is usual for it. */
    enum Layout {
        V1("kubepods/burstable/podu-1", "c1"),
        V2(
                "kubepods.slice/kubepods-burstable.slice/kubepods-burstable-podu_1.slice",
                "cri-containerd-c1.scope");

        final String pod;
        final String container;

        Layout(String pod, String container) {
            this.pod = pod;
            this.container = pod + "/" + container;
        }
    }

    final KubeletReports reports;
    volatile boolean runtimeIsDown;
    final AtomicLong nanos = new AtomicLong();
    private final Path root;
    private final Layout layout;

    FakeMachine(Path root, Layout layout, List<String> healthProblems) throws IOException {
        this.root = root;
        this.layout = layout;
        write("proc/stat", "cpu  500 100 300 9000 50 40 60 0 0 0\nbtime 1700000000\n");
        write("proc/cpuinfo", "processor\t: 0\n\nprocessor\t: 1\n");
        write(
                "proc/meminfo",
                "MemTotal:   1024 kB\nBuffers: 1 kB\nCached:  3 kB\nAnonPages: 4 kB\nInactive(file): 2 kB\n");
        write("proc/loadavg", "0.10 0.20 0.30 2/345 6789\n");
        write("proc/sys/kernel/pid_max", "32768\n");
        write(
                "proc/77/net/dev",
                """
                Inter-|   Receive  |  Transmit
                 face |bytes packets errs drop fifo frame compressed multicast|bytes packets
                    lo:   9 9 0 0 0 0 0 0   9 9 0 0 0 0 0 0
                  eth0: 100 2 3 4 0 0 0 0 200 5 6 7 0 0 0 0
                """);
        if (layout == Layout.V2) {
            write("sys/fs/cgroup/cgroup.controllers", "cpu memory\n");
        } else {
            cgroup("", 10_000_000_000L, 8192);
        }
        cgroup(layout.pod, 3_000_000_000L, 6000);
        Pod pod = ObjectCodec.read(POD.getBytes(UTF_8), Pod.class);
        reports =
                new KubeletReports(
                        new KubeletConfig(
                                root,
                                root,
                                Optional.empty(),
                                "cluster.local",
                                Optional.empty(),
                                Map.of(),
                                List.of(),
                                110,
                                10250,
                                CloudConfig.NONE),
                        () -> healthProblems,
                        new NodeStatistics(
                                new NodeStatistics.Sources(
                                        "n1", root, root, runtime(), () -> List.of(pod), this),
                                InstantSource.fixed(NOW),
                                nanos::get),
                        new ProbeMetrics());
    }

    /** Gives the container a cgroup that has used this much CPU time. */
    void container(long cpuNanos) throws IOException {
        cgroup(layout.container, cpuNanos, 5000);
        if (layout == Layout.V2) {
            String directory = "sys/fs/cgroup/" + layout.container;
            write(directory + "/cgroup.procs", "77\n");
            write(directory + "/memory.max", "10000\n");
            write(directory + "/cpu.max", "50000 100000\n");
            write(directory + "/io.stat", "8:0 rbytes=4096 wbytes=512 rios=2 wios=1\n");
        } else {
            v1("memory", "cgroup.procs", "77\n");
            v1("memory", "memory.limit_in_bytes", "10000\n");
            v1("cpu", "cpu.cfs_quota_us", "50000\n");
            v1("cpu", "cpu.cfs_period_us", "100000\n");
            v1("cpu", "cpu.stat", "nr_periods 10\nnr_throttled 4\nthrottled_time 1500000000\n");
            v1(
                    "blkio",
                    "blkio.throttle.io_serviced_recursive",
                    "8:0 Read 2\n8:0 Write 1\nTotal 3\n");
            v1(
                    "blkio",
                    "blkio.throttle.io_service_bytes_recursive",
                    "8:0 Read 4096\n8:0 Write 512\n");
        }
    }

    private void v1(String controller, String file, String text) throws IOException {
        write("sys/fs/cgroup/" + controller + "/" + layout.container + "/" + file, text);
    }

    /** A cgroup with 2,000 bytes of inactive files and no memory limit. */
    private void cgroup(String path, long cpuNanos, long bytes) throws IOException {
        if (layout == Layout.V2) {
            String directory = "sys/fs/cgroup/" + path;
            write(
                    directory + "/cpu.stat",
                    "usage_usec %d\nnr_periods 10\nnr_throttled 4\nthrottled_usec 1500000\n"
                            .formatted(cpuNanos / 1000));
            write(directory + "/memory.current", bytes + "\n");
            write(directory + "/memory.max", "max\n");
            write(directory + "/memory.stat", "anon 1000\nfile 3000\ninactive_file 2000\n");
        } else {
            write("sys/fs/cgroup/cpuacct/" + path + "/cpuacct.usage", cpuNanos + "\n");
            String directory = "sys/fs/cgroup/memory/" + path;
            write(directory + "/memory.usage_in_bytes", bytes + "\n");
            write(directory + "/memory.limit_in_bytes", "9223372036854771712\n");
            write(
                    directory + "/memory.stat",
                    "inactive_file 1\ntotal_rss 1000\ntotal_cache 3000\ntotal_inactive_file 2000\n");
        }
    }

    Path write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        return Files.writeString(root.resolve(file), text);
    }

    private ContainerRuntime runtime() {
        var usage =
                Cri.FilesystemUsage.newBuilder()
                        .setFsId(Cri.FilesystemIdentifier.newBuilder().setMountpoint("" + root))
                        .setUsedBytes(value(700))
                        .build();
        var container =
                Cri.ContainerStats.newBuilder()
                        .setAttributes(Cri.ContainerAttributes.newBuilder().setId("c1"))
                        .setWritableLayer(usage)
                        .setCpu(Cri.CpuUsage.newBuilder().setUsageCoreNanoSeconds(value(42)))
                        .setMemory(Cri.MemoryUsage.newBuilder().setWorkingSetBytes(value(43)))
                        .build();
        return (ContainerRuntime)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {ContainerRuntime.class},
                        (_, method, _) -> {
                            if (runtimeIsDown) {
                                throw new CriException(
                                        CriException.Kind.UNAVAILABLE, "Unavailable", "down");
                            }
                            return method.getName().equals("containerStats")
                                    ? List.of(container)
                                    : List.of(usage);
                        });
    }

    private static Cri.UInt64Value value(long value) {
        return Cri.UInt64Value.newBuilder().setValue(value).build();
    }

    @Override
    public Path logs(Pod pod) {
        return root.resolve("logs");
    }

    @Override
    public Path files(Pod pod) {
        return root.resolve("files");
    }

    @Override
    public Optional<Path> findVolume(Pod pod, Volume volume) {
        return Optional.of(root.resolve("volumes").resolve(volume.getName()));
    }

    @Override
    public List<VolumeStats> storageVolumes(Pod pod) {
        return List.of(
                new VolumeStats("data", Optional.of("db"), new FsStats(NOW, 6, 10, 4, 7, 9, 2)));
    }

    @Override
    public void close() {
        reports.statistics().close();
    }
}
