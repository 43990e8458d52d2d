package io.trireme.node.kubelet.worker;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.trireme.client.json.ObjectCodec;
import io.trireme.client.metrics.MetricName;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.cri.CriException;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.config.ContainerConfigs;
import io.trireme.node.kubelet.config.HostsFile;
import io.trireme.node.kubelet.env.ContainerConfigException;
import io.trireme.node.kubelet.env.VariableExpansion;
import io.trireme.node.kubelet.image.ImageOutcome;
import io.trireme.node.kubelet.image.PodImages;
import io.trireme.node.kubelet.pod.ContainerInstance;
import io.trireme.node.kubelet.pod.PodAction;
import io.trireme.node.kubelet.pod.PodContainer;
import io.trireme.node.kubelet.pod.PodSituation;
import io.trireme.node.kubelet.pod.Problem;
import io.trireme.node.kubelet.pod.ResourceLimits;
import io.trireme.node.kubelet.pod.RuntimeLabels;
import io.trireme.node.kubelet.pod.SandboxInstance;
import io.trireme.node.task.RetryGate;
import io.trireme.node.task.Tasks;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The start of one pod's containers: image, configuration, creation, start and postStart hook. */
final class ContainerStarter {
    private static final Duration RETRY_MAX = Duration.ofSeconds(15);
    private static final String HOSTS_PATH = "/etc/hosts";

    private final WorkerParts parts;
    private final PodSetup setup;
    private final PostStartHooks hooks;
    private final Wakeup worker;
    private final PodImages images;

    /** By container name. */
    private final Map<String, Problem> waiting = new HashMap<>();

    private final Map<String, RetryGate> gates = new HashMap<>();

    ContainerStarter(
            WorkerParts parts, PodSetup setup, PostStartHooks hooks, Tasks tasks, Wakeup worker) {
        this.parts = parts;
        this.setup = setup;
        this.hooks = hooks;
        this.worker = worker;
        this.images = new PodImages(parts.puller(), parts.events(), tasks, worker);
    }

    Map<String, Problem> waiting() {
        return Map.copyOf(waiting);
    }

    void retryNow() {
        gates.clear();
    }

    void cancelPulls() {
        images.cancelAll();
    }

    /**
     * Returns whether the pod's next container may start: after a failure, but not during a pull.
     */
    boolean start(PodSituation situation, PodAction.Start start)
            throws IOException, InterruptedException {
        Pod pod = situation.pod();
        PodContainer container = start.container();
        if (!gate(container).isOpen()) {
            return true;
        }
        if (!setup.ensureVolumes(pod, container)) {
            return false;
        }
        SandboxInstance sandbox = situation.findSandbox().orElseThrow();
        Cri.PodSandboxConfig sandboxConfig;
        try {
            sandboxConfig = setup.sandboxConfig(pod, sandbox.attempt());
        } catch (ContainerConfigException e) {
            fail(pod, container, new Problem("CreateContainerConfigError", e.getMessage()));
            return true;
        }
        var present = new HashMap<String, Cri.Image>();
        for (var request : imageRequests(pod, container)) {
            switch (images.ensure(pod, request, sandboxConfig)) {
                case ImageOutcome.Ready(var image) -> present.put(request.fieldPath(), image);
                case ImageOutcome.Pulling() -> {
                    return false;
                }
                case ImageOutcome.Unavailable(var problem, var retryAfter) -> {
                    wait(container, problem);
                    worker.signalAfter(retryAfter);
                    return true;
                }
            }
        }
        try {
            // A runtime handler without recursive mounts would reject the container.
            boolean recursive =
                    container.spec().getVolumeMounts().stream()
                                    .anyMatch(ContainerStarter::isRecursiveIfPossible)
                            && setup.supportsRecursiveReadOnly(pod);
            var config =
                    parts
                            .containerConfigs()
                            .of(pod, start, resolve(situation, start, present, recursive))
                            .toBuilder()
                            .putAnnotations(
                                    RuntimeLabels.MEMORY_REQUEST,
                                    String.valueOf(ResourceLimits.memoryRequest(container.spec())))
                            .addAllDevices(parts.volumes().devices(pod, container.spec()))
                            .build();
            if (situation.round() > 0) {
                config =
                        config.toBuilder()
                                .putAnnotations(
                                        RuntimeLabels.ROUND, String.valueOf(situation.round()))
                                .build();
            }
            if (recursive) {
                config =
                        config.toBuilder()
                                .putAnnotations(RuntimeLabels.RECURSIVE_READ_ONLY, "true")
                                .build();
            }
            config = parts.devices().configure(pod, config);
            config = parts.hugePages().limit(pod, container.spec(), config);
            config = parts.users().configure(pod, config);
            config = parts.cgroups().configure(config);
            String id = parts.runtime().createContainer(sandbox.id(), config, sandboxConfig);
            parts.events(container).normal(pod, "Created", "Container created");
            return resume(situation, container, id);
        } catch (ContainerConfigException e) {
            fail(pod, container, new Problem("CreateContainerConfigError", e.getMessage()));
        } catch (IOException e) {
            fail(pod, container, new Problem("CreateContainerConfigError", e.toString()));
        } catch (CriException e) {
            rethrowIfUnavailable(e);
            fail(pod, container, new Problem("CreateContainerError", e.description()));
        } finally {
            images.release(container.fieldPath());
        }
        return true;
    }

    /** Starts a created container. Returns whether the pod's next container may start. */
    boolean resume(PodSituation situation, PodContainer container, String id)
            throws InterruptedException {
        if (!gate(container).isOpen()) {
            return true;
        }
        try {
            parts.runtime().startContainer(id);
        } catch (CriException e) {
            rethrowIfUnavailable(e);
            fail(situation.pod(), container, new Problem("RunContainerError", e.description()));
            return true;
        }
        parts.events(container).normal(situation.pod(), "Started", "Container started");
        countStart(container);
        waiting.remove(container.name());
        gates.remove(container.name());
        worker.signal();
        container.postStart().ifPresent(hook -> hooks.run(situation, container, id, hook));
        return container.postStart().isEmpty();
    }

    private ContainerConfigs.Resolved resolve(
            PodSituation situation,
            PodAction.Start start,
            Map<String, Cri.Image> present,
            boolean recursive)
            throws IOException, InterruptedException {
        PodContainer container = start.container();
        Container spec = container.spec();
        Pod pod = parts.statusWriter().withLatestStatus(situation.pod());
        Map<String, String> environment =
                parts.environment().resolve(pod, spec, parts.volumes()::readEmptyDirFile);
        var mounts =
                new ArrayList<>(
                        parts.volumes()
                                .mounts(
                                        pod,
                                        recursive ? withRecursiveMounts(spec) : spec,
                                        environment));
        for (var mount : spec.getVolumeMounts()) {
            Optional.ofNullable(present.get(PodImages.volumePath(mount.getName())))
                    .ifPresent(image -> mounts.add(imageMount(mount, image, environment)));
        }
        if (mounts.stream().noneMatch(mount -> mount.getContainerPath().equals(HOSTS_PATH))) {
            String hosts =
                    situation.hostNetwork()
                            ? HostsFile.ofHostNetwork(
                                    pod, PodFiles.readIfExists(Path.of(HOSTS_PATH)))
                            : HostsFile.of(
                                    pod,
                                    situation.findSandbox().orElseThrow().addresses(),
                                    parts.config().clusterDomain());
            mounts.add(fileMount(parts.files().writeHosts(pod, hosts), HOSTS_PATH));
        }
        Path terminationLog = parts.files().prepareInstance(pod, spec.getName(), start.attempt());
        Optional.ofNullable(spec.getTerminationMessagePath())
                .ifPresent(path -> mounts.add(fileMount(terminationLog, path)));
        return new ContainerConfigs.Resolved(
                present.get(container.fieldPath()),
                environment,
                mounts,
                container.target().map(name -> targetId(situation, name)));
    }

    private static Container withRecursiveMounts(Container spec) {
        Container copy = ObjectCodec.copy(spec);
        copy.getVolumeMounts().stream()
                .filter(ContainerStarter::isRecursiveIfPossible)
                .forEach(mount -> mount.setRecursiveReadOnly("Enabled"));
        return copy;
    }

    private static boolean isRecursiveIfPossible(VolumeMount mount) {
        return "IfPossible".equals(mount.getRecursiveReadOnly());
    }

    private static String targetId(PodSituation situation, String name) {
        return situation
                .runtime()
                .findLatest(name)
                .filter(ContainerInstance::running)
                .orElseThrow(() ->
                        new ContainerConfigException("unable to find target container " + name))
                .id();
    }

    /** The images of the volumes that a container mounts, then its own. */
    private static List<PodImages.Request> imageRequests(Pod pod, PodContainer container) {
        var requests = new ArrayList<PodImages.Request>();
        for (var volume : pod.getSpec().getVolumes()) {
            if (volume.getImage() != null
                    && container.spec().getVolumeMounts().stream()
                            .anyMatch(mount -> mount.getName().equals(volume.getName()))) {
                requests.add(
                        new PodImages.Request(
                                PodImages.volumePath(volume.getName()),
                                volume.getImage().getReference(),
                                volume.getImage().getPullPolicy()));
            }
        }
        requests.add(
                new PodImages.Request(
                        container.fieldPath(),
                        container.spec().getImage(),
                        container.spec().getImagePullPolicy()));
        return requests;
    }

    /** The runtime keeps the sub-path inside the image. */
    private static Cri.Mount imageMount(
            VolumeMount mount, Cri.Image image, Map<String, String> environment) {
        String subPath =
                mount.getSubPathExpr() == null
                        ? requireNonNullElse(mount.getSubPath(), "")
                        : VariableExpansion.expand(mount.getSubPathExpr(), environment);
        return Cri.Mount.newBuilder()
                .setContainerPath(mount.getMountPath())
                .setImage(Cri.ImageSpec.newBuilder().setImage(image.getId()))
                .setImageSubPath(subPath)
                .setReadonly(true)
                .build();
    }

    private static Cri.Mount fileMount(Path file, String containerPath) {
        return Cri.Mount.newBuilder()
                .setHostPath(file.toString())
                .setContainerPath(containerPath)
                .setSelinuxRelabel(true)
                .build();
    }

    /** A runtime that is away is not the container's problem; the worker retries the whole sync. */
    private static void rethrowIfUnavailable(CriException e) {
        if (e.kind() == CriException.Kind.UNAVAILABLE) {
            throw e;
        }
    }

    private void fail(Pod pod, PodContainer container, Problem problem) {
        parts.events(container).warning(pod, "Failed", "Error: " + problem.message());
        gate(container).failed();
        wait(container, problem);
    }

    private void wait(PodContainer container, Problem problem) {
        if (!problem.equals(waiting.put(container.name(), problem))) {
            worker.signal();
        }
    }

    private RetryGate gate(PodContainer container) {
        return gates.computeIfAbsent(container.name(), _ -> new RetryGate(RETRY_MAX, worker));
    }

    private void countStart(PodContainer container) {
        String type =
                switch (container.role()) {
                    case INIT, SIDECAR -> "init_container";
                    case APP -> "container";
                    case EPHEMERAL -> "ephemeral_container";
                };
        parts.context()
                .metrics()
                .counter(MetricName.of("kubelet_started_containers_total", "container_type", type))
                .inc();
    }
}
