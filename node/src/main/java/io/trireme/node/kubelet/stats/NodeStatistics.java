package io.trireme.node.kubelet.stats;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.client.ObjectKey;
import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.kubelet.cgroup.CgroupPaths;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The node's resource usage, read from the kernel and the runtime. Any thread may call it. */
public final class NodeStatistics implements AutoCloseable {
    /**
     * The sources of the statistics.
     *
     * @param machineRoot holds {@code proc} and {@code sys}; usually {@code /}
     * @param kubeletRoot a directory on the node's file system
     * @param pods with the status that the kubelet computed last
     */
    public record Sources(
            String nodeName,
            Path machineRoot,
            Path kubeletRoot,
            ContainerRuntime runtime,
            Supplier<List<Pod>> pods,
            PodDirectories directories) {}

    private record RunningPod(
            Pod pod, Instant startTime, Optional<Path> cgroup, List<RunningContainer> containers) {}

    private final Sources sources;
    private final InstantSource clock;
    private final ProcReader proc;
    private final CgroupReader cgroups;
    private final CpuRates rates;
    private final DirectoryUsage directoryUsage;

    public NodeStatistics(Sources sources, InstantSource clock, LongSupplier nanoTime) {
        this.sources = sources;
        this.clock = clock;
        this.proc = new ProcReader(sources.machineRoot().resolve("proc"));
        this.cgroups = CgroupReader.of(sources.machineRoot().resolve("sys"));
        this.rates = new CpuRates(nanoTime);
        this.directoryUsage = new DirectoryUsage(clock, nanoTime);
    }

    /**
     * Reads the current usage. CPU, memory and the free space of file systems are fresh; the sizes
     * of directories (volumes, logs, writable layers) can be a minute old. What cannot be measured
     * is left out: without the container runtime there are no writable layers and no image file
     * system.
     *
     * @throws IOException if the node's own usage cannot be read
     */
    public Summary summary() throws IOException, InterruptedException {
        Instant now = clock.instant();
        var runtime = new RuntimeSurvey(sources.runtime());
        var nodeFs = FileSystems.find(sources.kubeletRoot(), now);
        var imageFs = runtime.findImageFs(now);
        var disks = new DiskSurvey(sources.directories(), directoryUsage, nodeFs, imageFs);
        var pods = new ArrayList<PodStats>();
        for (RunningPod pod : runningPods()) {
            pods.add(pod(pod, runtime, Optional.of(disks)));
        }
        disks.finish();
        return new Summary(
                node(proc.findNetwork("self", now), nodeFs, imageFs, proc.findRlimit(now)), pods);
    }

    /**
     * Starts to measure the directories whose usage is old. The result says when that has ended.
     */
    public BooleanSupplier measureDirectories() throws IOException, InterruptedException {
        var _ = summary();
        return directoryUsage.startedWalksEnded();
    }

    /** The node's part of the summary. Its cost does not grow with the pods. */
    public NodeStats node() throws IOException, InterruptedException {
        Instant now = clock.instant();
        return node(
                Optional.empty(),
                FileSystems.find(sources.kubeletRoot(), now),
                new RuntimeSurvey(sources.runtime()).findImageFs(now),
                proc.findRlimit(now));
    }

    /** A summary with nothing but CPU and memory. It is cheap, and works without the runtime. */
    public Summary cpuAndMemory() throws IOException, InterruptedException {
        var runtime = new RuntimeSurvey(sources.runtime());
        var pods = new ArrayList<PodStats>();
        for (RunningPod pod : runningPods()) {
            pods.add(pod(pod, runtime, Optional.empty()));
        }
        return new Summary(
                node(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty()), pods);
    }

    /** The cgroups of the node, of its pods and of their containers. */
    public MachineSample machine() throws IOException, InterruptedException {
        Instant now = clock.instant();
        Instant boot = proc.bootTime();
        var runtime = new RuntimeSurvey(sources.runtime());
        var nodeFs = FileSystems.find(sources.kubeletRoot(), now);
        var disks =
                new DiskSurvey(
                        sources.directories(), directoryUsage, nodeFs, runtime.findImageFs(now));
        var samples = new ArrayList<CgroupSample>();
        samples.add(
                new CgroupSample(
                        "/",
                        CgroupSample.Owner.NODE,
                        boot,
                        nodeUsage(),
                        cgroups.details(CgroupReader.ROOT),
                        proc.findNetwork("self", now),
                        nodeFs));
        var allPods = cgroups.findExisting(CgroupPaths.ofAllPods());
        findSample(allPods, CgroupSample.Owner.NODE, boot, Optional.empty(), Optional.empty())
                .ifPresent(samples::add);
        for (RunningPod pod : runningPods()) {
            String namespace = pod.pod().getMetadata().getNamespace();
            String name = pod.pod().getMetadata().getName();
            var owner = new CgroupSample.Owner(namespace, name, "", "", "");
            findSample(pod.cgroup(), owner, pod.startTime(), findNetwork(pod), Optional.empty())
                    .ifPresent(samples::add);
            for (RunningContainer one : pod.containers()) {
                owner = new CgroupSample.Owner(namespace, name, one.name(), one.id(), one.image());
                var rootfs = runtime.find(one.id()).flatMap(disks::findRootfs);
                findSample(one.cgroup(), owner, one.startTime(), Optional.empty(), rootfs)
                        .ifPresent(samples::add);
            }
        }
        return new MachineSample(proc.cores(), proc.memoryBytes(), samples);
    }

    /** The last measured usage of the claims that pods have mounted. It does not block. */
    public Map<ObjectKey, FsStats> claims() {
        var claims = new LinkedHashMap<ObjectKey, FsStats>();
        for (Pod pod : sources.pods().get()) {
            String namespace = pod.getMetadata().getNamespace();
            for (VolumeStats volume : sources.directories().storageVolumes(pod)) {
                volume.claimName()
                        .ifPresent(name -> claims.put(new ObjectKey(namespace, name), volume.fs()));
            }
        }
        return claims;
    }

    private Optional<CgroupSample> findSample(
            Optional<Path> cgroup,
            CgroupSample.Owner owner,
            Instant startTime,
            Optional<NetworkStats> network,
            Optional<FsStats> fs) {
        return findUsage(cgroup)
                .map(usage ->
                        new CgroupSample(
                                "/" + cgroup.orElseThrow(),
                                owner,
                                startTime,
                                usage,
                                cgroups.details(cgroup.orElseThrow()),
                                network,
                                fs));
    }

    /** The pods that have started and are not terminated. */
    private List<RunningPod> runningPods() {
        rates.dropOld();
        var running = new ArrayList<RunningPod>();
        for (Pod pod : sources.pods().get()) {
            var status = pod.getStatus();
            if (status == null
                    || status.getStartTime() == null
                    || "Succeeded".equals(status.getPhase())
                    || "Failed".equals(status.getPhase())) {
                continue;
            }
            Optional<Path> cgroup = cgroups.findExisting(CgroupPaths.ofPod(pod));
            var containers =
                    RunningContainer.of(
                            pod, id -> cgroup.flatMap(path -> cgroups.findContainer(path, id)));
            running.add(
                    new RunningPod(pod, Instant.parse(status.getStartTime()), cgroup, containers));
        }
        return running;
    }

    private Optional<CgroupUsage> findUsage(Optional<Path> cgroup) {
        return cgroup.flatMap(path -> cgroups.findUsage(path, clock.instant()));
    }

    private CgroupUsage nodeUsage() throws IOException {
        Optional<CgroupUsage> root = findUsage(Optional.of(CgroupReader.ROOT));
        return (root.isPresent() ? root.get() : proc.usage(clock.instant()))
                .withLimit(proc.memoryBytes());
    }

    private NodeStats node(
            Optional<NetworkStats> network,
            Optional<FsStats> fs,
            Optional<FsStats> imageFs,
            Optional<RlimitStats> rlimit)
            throws IOException {
        Instant boot = proc.bootTime();
        CgroupUsage usage = nodeUsage();
        long capacity = usage.limitBytes().orElseThrow();
        Optional<ContainerStats> allPods =
                findUsage(cgroups.findExisting(CgroupPaths.ofAllPods()))
                        .map(pods -> pods.withLimit(pods.limitBytes().orElse(capacity)))
                        .map(pods ->
                                new ContainerStats(
                                        NodeStats.PODS,
                                        boot,
                                        Optional.of(rates.add(NodeStats.PODS, pods)),
                                        Optional.of(pods.memory()),
                                        Optional.empty(),
                                        Optional.empty()));
        return new NodeStats(
                sources.nodeName(),
                boot,
                allPods.stream().toList(),
                rates.add("/", usage),
                usage.memory(),
                network,
                fs,
                imageFs,
                rlimit);
    }

    /**
     * @param disks empty if only CPU and memory are wanted
     */
    private PodStats pod(RunningPod running, RuntimeSurvey runtime, Optional<DiskSurvey> disks)
            throws InterruptedException {
        Pod pod = running.pod();
        var containers = new ArrayList<ContainerStats>();
        for (RunningContainer container : running.containers()) {
            containers.add(container(pod, container, runtime, disks));
        }
        var metadata = pod.getMetadata();
        Optional<CgroupUsage> usage = findUsage(running.cgroup());
        return new PodStats(
                metadata.getNamespace(),
                metadata.getName(),
                metadata.getUid(),
                running.startTime(),
                containers,
                usage.map(found -> rates.add(metadata.getUid(), found)),
                usage.map(CgroupUsage::memory),
                disks.flatMap(_ -> findNetwork(running)),
                disks.map(survey -> survey.volumes(pod)).orElse(List.of()),
                disks.flatMap(survey -> survey.findEphemeralStorage(pod, containers)),
                disks.isEmpty()
                        ? OptionalLong.empty()
                        : OptionalLong.of(processes(running).size()));
    }

    private ContainerStats container(
            Pod pod, RunningContainer container, RuntimeSurvey runtime, Optional<DiskSurvey> disks)
            throws InterruptedException {
        Optional<CgroupUsage> usage =
                container.cgroup().isPresent()
                        ? findUsage(container.cgroup())
                        : runtime.findUsage(container.id());
        return new ContainerStats(
                container.name(),
                container.startTime(),
                usage.map(found -> rates.add(container.id(), found)),
                usage.map(CgroupUsage::memory),
                disks.isEmpty()
                        ? Optional.empty()
                        : runtime.find(container.id()).flatMap(disks.get()::findRootfs),
                disks.flatMap(survey -> survey.findLogs(pod, container.name())));
    }

    private List<String> processes(RunningPod pod) {
        return pod.containers().stream()
                .flatMap(container -> container.cgroup().stream())
                .flatMap(cgroup -> cgroups.processes(cgroup).stream())
                .toList();
    }

    /** Empty for a pod on the node's network, whose traffic is the node's. */
    private Optional<NetworkStats> findNetwork(RunningPod pod) {
        if (Boolean.TRUE.equals(pod.pod().getSpec().getHostNetwork())) {
            return Optional.empty();
        }
        return processes(pod).stream()
                .flatMap(process -> proc.findNetwork(process, clock.instant()).stream())
                .findFirst();
    }

    @Override
    public void close() {
        directoryUsage.close();
    }
}
