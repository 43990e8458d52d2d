package io.trireme.node.kubelet.worker;

import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.cri.CriException;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.pod.RuntimeLabels;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** A runtime whose containers run no process and exit when they are stopped. */
final class InMemoryRuntime {
    /**
     * The starts and stops, as {@code start POD/CONTAINER} and {@code stop POD/CONTAINER GRACE}.
     */
    final List<String> calls = new CopyOnWriteArrayList<>();

    final List<Cri.ContainerConfig> created = new CopyOnWriteArrayList<>();

    volatile boolean sandboxesFail;

    /** Several are separated by commas. */
    volatile String nextAddress = "10.244.0.5";

    private final Map<String, Cri.PodSandbox.Builder> sandboxes = new TreeMap<>();
    private final Map<String, Cri.ContainerStatus.Builder> containers = new TreeMap<>();
    private final Map<String, String> sandboxOfContainer = new HashMap<>();
    private final Map<String, Path> leakedTasks = new HashMap<>();
    private final Map<String, String> addresses = new HashMap<>();
    private final Path cgroups;
    private int count;

    /**
     * @param cgroups an ordinary directory; a stopped sandbox's files are removed from it, as the
     *     kernel would
     */
    InMemoryRuntime(Path cgroups) {
        this.cgroups = cgroups;
    }

    ContainerRuntime client() {
        return (ContainerRuntime)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {ContainerRuntime.class},
                        (_, method, arguments) -> respond(method.getName(), arguments));
    }

    synchronized int containerCount() {
        return containers.size();
    }

    /** Ends every container as SIGKILL does, without a word about memory. */
    synchronized void killContainers() {
        for (var container : containers.values()) {
            container
                    .setState(Cri.ContainerState.CONTAINER_EXITED)
                    .setExitCode(137)
                    .setReason("Error");
        }
    }

    /**
     * Turns every container into a canceled start whose task containerd has leaked. The task keeps
     * the cgroup busy until the container is removed.
     */
    synchronized void leakTasks(Path podCgroup) throws IOException {
        for (var container : containers.values()) {
            container
                    .setState(Cri.ContainerState.CONTAINER_EXITED)
                    .setReason("StartError")
                    .setMessage(
                            "failed to create containerd task: failed to get task pid: context canceled: unknown");
            leakedTasks.put(
                    container.getId(), Files.createFile(podCgroup.resolve(container.getId())));
        }
    }

    private synchronized Object respond(String call, Object[] arguments) throws IOException {
        Object first = arguments == null ? "" : arguments[0];
        String id = first.toString();
        return switch (call) {
            case "version" -> Cri.VersionResponse.newBuilder().setRuntimeName("memory").build();
            case "status" ->
                    Cri.StatusResponse.newBuilder()
                            .setFeatures(
                                    Cri.RuntimeFeatures.newBuilder()
                                            .setSupplementalGroupsPolicy(true))
                            .addRuntimeHandlers(
                                    Cri.RuntimeHandler.newBuilder()
                                            .setName("runc")
                                            .setFeatures(
                                                    Cri.RuntimeHandlerFeatures.newBuilder()
                                                            .setRecursiveReadOnlyMounts(true)))
                            .setStatus(
                                    Cri.RuntimeStatus.newBuilder()
                                            .addConditions(ready("RuntimeReady"))
                                            .addConditions(ready("NetworkReady")))
                            .build();
            case "findCgroupDriver" -> Optional.empty();
            case "isCdiDisabled" -> false;
            case "findImage" -> Optional.of(Cri.Image.newBuilder().addRepoTags(id).build());
            case "images" -> List.of();
            case "sandboxes" ->
                    sandboxes.values().stream()
                            .filter(one -> matches(one.getLabelsMap(), first))
                            .map(Cri.PodSandbox.Builder::build)
                            .toList();
            case "readySandboxes" ->
                    sandboxes.values().stream()
                            .filter(one -> one.getState() == Cri.PodSandboxState.SANDBOX_READY)
                            .map(Cri.PodSandbox.Builder::build)
                            .toList();
            case "containers" ->
                    containers.values().stream()
                            .filter(one -> matches(one.getLabelsMap(), first))
                            .map(this::listed)
                            .toList();
            case "findSandbox" -> {
                var all = List.of(addresses.get(id).split(",", -1));
                var network = Cri.PodSandboxNetworkStatus.newBuilder().setIp(all.getFirst());
                all.stream()
                        .skip(1)
                        .forEach(ip -> network.addAdditionalIps(Cri.PodIP.newBuilder().setIp(ip)));
                yield Optional.of(Cri.PodSandboxStatus.newBuilder().setNetwork(network).build());
            }
            case "findContainer" ->
                    Optional.ofNullable(containers.get(id)).map(Cri.ContainerStatus.Builder::build);
            case "runSandbox" -> runSandbox((Cri.PodSandboxConfig) first);
            case "stopSandbox" -> stopSandbox(id);
            case "removeSandbox" -> {
                containers
                        .keySet()
                        .removeIf(container -> sandboxOfContainer.get(container).equals(id));
                yield sandboxes.remove(id);
            }
            case "createContainer" -> create(id, (Cri.ContainerConfig) arguments[1]);
            case "startContainer" ->
                    calls.add(
                            "start "
                                    + name(
                                            containers
                                                    .get(id)
                                                    .setState(
                                                            Cri.ContainerState.CONTAINER_RUNNING)));
            case "stopContainer" ->
                    calls.add(
                            "stop "
                                    + name(
                                            containers
                                                    .get(id)
                                                    .setState(Cri.ContainerState.CONTAINER_EXITED))
                                    + " "
                                    + ((Duration) arguments[1]).toSeconds()
                                    + "s");
            case "removeContainer" -> {
                if (leakedTasks.containsKey(id)) {
                    Files.delete(leakedTasks.remove(id));
                }
                yield containers.remove(id);
            }
            default ->
                    throw new CriException(CriException.Kind.UNIMPLEMENTED, "Unimplemented", call);
        };
    }

    private static Cri.RuntimeCondition ready(String type) {
        return Cri.RuntimeCondition.newBuilder().setType(type).setStatus(true).build();
    }

    private static boolean matches(Map<String, String> labels, Object selector) {
        return labels.entrySet().containsAll(((Map<?, ?>) selector).entrySet());
    }

    private static String name(Cri.ContainerStatus.Builder container) {
        return container.getLabelsOrThrow(RuntimeLabels.POD_NAME)
                + "/"
                + container.getMetadata().getName();
    }

    private Cri.Container listed(Cri.ContainerStatus.Builder status) {
        return Cri.Container.newBuilder()
                .setId(status.getId())
                .setPodSandboxId(sandboxOfContainer.get(status.getId()))
                .setState(status.getState())
                .putAllLabels(status.getLabelsMap())
                .build();
    }

    private String runSandbox(Cri.PodSandboxConfig config) {
        if (sandboxesFail) {
            throw new CriException(CriException.Kind.OTHER, "Unknown", "no network");
        }
        String id = "s" + ++count;
        addresses.put(id, nextAddress);
        sandboxes.put(
                id,
                Cri.PodSandbox.newBuilder()
                        .setId(id)
                        .setMetadata(config.getMetadata())
                        .putAllLabels(config.getLabelsMap()));
        return id;
    }

    private String stopSandbox(String id) throws IOException {
        String uid =
                sandboxes
                        .get(id)
                        .setState(Cri.PodSandboxState.SANDBOX_NOTREADY)
                        .getMetadata()
                        .getUid();
        for (String controller : List.of("cpu", "memory")) {
            for (String qos : List.of("burstable", "besteffort")) {
                Path cgroup = cgroups.resolve(controller, "kubepods", qos, "pod" + uid);
                for (String file :
                        List.of(
                                "cpu.shares",
                                "cpu.cfs_quota_us",
                                "memory.limit_in_bytes",
                                "memory.swappiness")) {
                    Files.deleteIfExists(cgroup.resolve(file));
                }
            }
        }
        return id;
    }

    private String create(String sandboxId, Cri.ContainerConfig config) {
        String id = "c" + ++count;
        sandboxOfContainer.put(id, sandboxId);
        created.add(config);
        containers.put(
                id,
                Cri.ContainerStatus.newBuilder()
                        .setId(id)
                        .setMetadata(config.getMetadata())
                        .putAllLabels(config.getLabelsMap())
                        .putAllAnnotations(config.getAnnotationsMap()));
        return id;
    }
}
