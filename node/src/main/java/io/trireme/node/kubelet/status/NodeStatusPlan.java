package io.trireme.node.kubelet.status;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.ContainerImage;
import io.fabric8.kubernetes.api.model.DaemonEndpoint;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAddress;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.NodeDaemonEndpoints;
import io.fabric8.kubernetes.api.model.NodeFeatures;
import io.fabric8.kubernetes.api.model.NodeRuntimeHandler;
import io.fabric8.kubernetes.api.model.NodeRuntimeHandlerFeatures;
import io.fabric8.kubernetes.api.model.NodeSpec;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Taint;
import io.trireme.api.names.NodeAgentNames;
import io.trireme.client.json.ObjectCodec;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.KubeletConfig;
import io.trireme.node.kubelet.pod.NodeState;
import io.trireme.node.kubelet.pod.Problem;
import io.trireme.node.kubelet.runtime.RuntimeHealth;
import io.trireme.node.kubelet.runtime.RuntimeInfo;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The Node object and the status that the kubelet wants. Pure. */
record NodeStatusPlan(
        String name,
        List<String> addresses,
        KubeletConfig config,
        Machine machine,
        Map<String, Quantity> allocatable) {
    private static final int IMAGES_MAX = 50;
    private static final int IMAGE_NAMES_MAX = 5;
    private static final String UNINITIALIZED = "node.cloudprovider.kubernetes.io/uninitialized";

    /** Sorted, as the API requires. */
    private static final List<String> DECLARED_FEATURES =
            List.of(
                    "ExtendWebSocketsToKubelet",
                    "InPlacePodLevelResourcesVerticalScaling",
                    "InPlacePodVerticalScalingInitContainers",
                    "RestartAllContainersOnContainerExits");

    Map<String, String> labels() {
        var labels = new TreeMap<>(config.nodeLabels());
        labels.put("kubernetes.io/hostname", name);
        for (String prefix : List.of("kubernetes.io/", "beta.kubernetes.io/")) {
            labels.put(prefix + "os", machine.info().getOperatingSystem());
            labels.put(prefix + "arch", machine.info().getArchitecture());
        }
        return labels;
    }

    /** A cloud controller manager keeps the addresses that this annotation names. */
    private Map<String, String> annotations() {
        return config.cloud().external()
                ? Map.of(NodeAgentNames.PROVIDED_IP_ANNOTATION, String.join(",", addresses))
                : Map.of();
    }

    /** The merge patch that gives an existing Node the configured values; empty if it has them. */
    Map<String, Object> registrationPatch(Node node) {
        var patch = new TreeMap<String, Object>();
        if (!node.getMetadata().getLabels().entrySet().containsAll(labels().entrySet())
                || !node.getMetadata()
                        .getAnnotations()
                        .entrySet()
                        .containsAll(annotations().entrySet())) {
            patch.put("metadata", Map.of("labels", labels(), "annotations", annotations()));
        }
        // The API server rejects a change of a provider ID that is set.
        config.cloud()
                .providerId()
                .filter(_ -> node.getSpec() == null || node.getSpec().getProviderID() == null)
                .ifPresent(id -> patch.put("spec", Map.of("providerID", id)));
        return patch;
    }

    Node newNode() {
        var node = new Node();
        node.setMetadata(new ObjectMeta());
        node.getMetadata().setName(name);
        node.getMetadata().setLabels(labels());
        node.getMetadata().getAnnotations().putAll(annotations());
        node.setSpec(new NodeSpec());
        var taints = new ArrayList<>(config.taints());
        if (config.cloud().external()
                && taints.stream().noneMatch(taint -> taint.getKey().equals(UNINITIALIZED))) {
            taints.add(new Taint("NoSchedule", UNINITIALIZED, null, "true"));
        }
        node.getSpec().setTaints(taints);
        config.cloud().providerId().ifPresent(node.getSpec()::setProviderID);
        node.setStatus(new NodeStatus());
        return node;
    }

    /**
     * The stored status with the kubelet's fields replaced. Extended resources and the conditions
     * of others stay, and so do heartbeat times: an unchanged node gives an equal status.
     */
    NodeStatus status(
            NodeStatus stored,
            RuntimeHealth health,
            NodeState state,
            Optional<List<Cri.Image>> images,
            String now) {
        var status = ObjectCodec.copy(stored);
        status.getCapacity().putAll(machine.capacity());
        status.setAllocatable(new TreeMap<>(status.getCapacity()));
        status.getAllocatable().putAll(allocatable);
        if (!config.cloud().external() || stored.getAddresses().isEmpty()) {
            status.setAddresses(new ArrayList<>());
            addresses.forEach(ip -> status.getAddresses().add(new NodeAddress(ip, "InternalIP")));
            status.getAddresses().add(new NodeAddress(name, "Hostname"));
        }
        status.setDaemonEndpoints(new NodeDaemonEndpoints(new DaemonEndpoint(config.port())));
        status.setDeclaredFeatures(DECLARED_FEATURES);
        status.setNodeInfo(ObjectCodec.copy(machine.info()));
        status.getNodeInfo()
                .setContainerRuntimeVersion(
                        health.info()
                                .map(info ->
                                        info.name() + "://" + info.version().replaceFirst("^v", ""))
                                .orElse("Unknown"));
        health.info().ifPresent(info -> describeRuntime(info, status));
        images.ifPresent(present -> status.setImages(largest(present)));
        var conditions = new Conditions(status.getConditions(), now);
        conditions.set(
                NodeState.MEMORY_PRESSURE,
                state.pressure().contains(NodeState.MEMORY_PRESSURE),
                new Problem(
                        "KubeletHasInsufficientMemory",
                        "kubelet has insufficient memory available"),
                new Problem(
                        "KubeletHasSufficientMemory", "kubelet has sufficient memory available"));
        conditions.set(
                NodeState.DISK_PRESSURE,
                state.pressure().contains(NodeState.DISK_PRESSURE),
                new Problem("KubeletHasDiskPressure", "kubelet has disk pressure"),
                new Problem("KubeletHasNoDiskPressure", "kubelet has no disk pressure"));
        conditions.set(
                NodeState.PID_PRESSURE,
                state.pressure().contains(NodeState.PID_PRESSURE),
                new Problem("KubeletHasInsufficientPID", "kubelet has insufficient PID available"),
                new Problem("KubeletHasSufficientPID", "kubelet has sufficient PID available"));
        var problems = new ArrayList<>(health.problems());
        if (state.shuttingDown()) {
            problems.add("node is shutting down");
        }
        conditions.set(
                "Ready",
                problems.isEmpty(),
                new Problem("KubeletReady", "kubelet is posting ready status"),
                new Problem("KubeletNotReady", String.join(", ", problems)));
        return status;
    }

    private static void describeRuntime(RuntimeInfo info, NodeStatus status) {
        status.setFeatures(new NodeFeatures());
        status.getFeatures()
                .setSupplementalGroupsPolicy(info.features().supplementalGroupsPolicy());
        status.setRuntimeHandlers(
                info.handlers().stream()
                        .sorted(Comparator.comparing(Cri.RuntimeHandler::getName))
                        .map(NodeStatusPlan::describe)
                        .toList());
    }

    private static NodeRuntimeHandler describe(Cri.RuntimeHandler handler) {
        var features = new NodeRuntimeHandlerFeatures();
        features.setRecursiveReadOnlyMounts(handler.getFeatures().getRecursiveReadOnlyMounts());
        features.setUserNamespaces(handler.getFeatures().getUserNamespaces());
        return new NodeRuntimeHandler(features, handler.getName());
    }

    /** Sets the heartbeat time of the kubelet's conditions, before a write. */
    static void stamp(NodeStatus status, String now) {
        status.getConditions().stream()
                .filter(condition ->
                        requireNonNullElse(condition.getReason(), "").startsWith("Kubelet"))
                .forEach(condition -> condition.setLastHeartbeatTime(now));
    }

    /**
     * The reasons of the conditions, other than Ready, whose status has changed. They name Events.
     */
    static List<String> conditionChanges(NodeStatus before, NodeStatus after) {
        var old = new HashMap<String, String>();
        before.getConditions().forEach(one -> old.put(one.getType(), one.getStatus()));
        return after.getConditions().stream()
                .filter(one ->
                        !Objects.equals(one.getStatus(), old.getOrDefault(one.getType(), "False")))
                .filter(condition -> !condition.getType().equals("Ready"))
                .map(condition -> condition.getReason().replaceFirst("^Kubelet", "Node"))
                .toList();
    }

    static boolean isReady(NodeStatus status) {
        return status.getConditions().stream()
                .anyMatch(condition ->
                        "Ready".equals(condition.getType())
                                && "True".equals(condition.getStatus()));
    }

    private static List<ContainerImage> largest(List<Cri.Image> images) {
        return images.stream()
                .sorted(
                        Comparator.comparingLong(Cri.Image::getSize)
                                .reversed()
                                .thenComparing(Cri.Image::getId))
                .limit(IMAGES_MAX)
                .map(image ->
                        new ContainerImage(
                                Stream.concat(
                                                image.getRepoDigestsList().stream().sorted(),
                                                image.getRepoTagsList().stream().sorted())
                                        .limit(IMAGE_NAMES_MAX)
                                        .toList(),
                                image.getSize()))
                .toList();
    }

    record Conditions(List<NodeCondition> all, String now) {
        void set(String type, boolean holds, Problem ifTrue, Problem ifFalse) {
            NodeCondition condition =
                    all.stream()
                            .filter(one -> type.equals(one.getType()))
                            .findFirst()
                            .orElseGet(() -> add(type));
            String value = holds ? "True" : "False";
            if (!value.equals(condition.getStatus())) {
                condition.setStatus(value);
                condition.setLastTransitionTime(now);
            }
            Problem why = holds ? ifTrue : ifFalse;
            condition.setReason(why.reason());
            condition.setMessage(why.message());
        }

        private NodeCondition add(String type) {
            var condition = new NodeCondition();
            condition.setType(type);
            all.add(condition);
            return condition;
        }
    }
}
