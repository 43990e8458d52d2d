package io.trireme.node.kubelet.csi;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.storage.CSINode;
import io.fabric8.kubernetes.api.model.storage.CSINodeDriver;
import io.fabric8.kubernetes.api.model.storage.CSINodeSpec;
import io.fabric8.kubernetes.api.model.storage.VolumeNodeResources;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.client.ResourceClient;
import io.trireme.client.json.ObjectCodec;
import io.trireme.node.NodeContext;
import io.trireme.node.kubelet.plugin.RegistrationException;

import tools.jackson.databind.node.JsonNodeFactory;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The drivers' entries in the API: the CSINode, and the Node's topology labels and annotation of
 * node IDs. Calls must not overlap.
 */
final class CsiNodeInfo {
    private static final String NODE_IDS = "csi.volume.kubernetes.io/nodeid";

    private final ObjectKey key;
    private final ResourceClient<Node> nodes;
    private final ResourceClient<CSINode> csiNodes;

    CsiNodeInfo(NodeContext context) {
        this.key = ObjectKey.clusterScoped(context.nodeName());
        this.nodes = context.client().resource(Node.class);
        this.csiNodes = context.client().resource(CSINode.class);
    }

    /**
     * @throws RegistrationException if the Node has one of the driver's labels with another value
     */
    void requireNoCollision(CsiPlugin plugin) throws InterruptedException {
        Map<String, String> labels = nodes.require(key).getMetadata().getLabels();
        plugin.topology()
                .forEach((label, value) -> {
                    if (!labels.getOrDefault(label, value).equals(value)) {
                        throw new RegistrationException(
                                "detected topology value collision: driver reported \"%s\":\"%s\" but existing label is \"%s\":\"%s\""
                                        .formatted(label, value, label, labels.get(label)));
                    }
                });
    }

    /**
     * Writes the plugins' entries. Labels stay when a driver goes, as in Kubernetes.
     *
     * @param keep whether the entry of another driver stays
     */
    void publish(Collection<CsiPlugin> plugins, Predicate<String> keep)
            throws InterruptedException {
        Node node = nodes.require(key);
        Optional<CSINode> stored = csiNodes.find(key);
        if (stored.isPresent() && !isOwnedBy(stored.get(), node)) {
            // The garbage collector would delete it with its former Node.
            csiNodes.delete(stored.get());
            stored = Optional.empty();
        }
        var drivers = new TreeMap<String, CSINodeDriver>();
        stored.map(CsiNodeInfo::drivers).orElse(List.of()).stream()
                .filter(driver -> keep.test(driver.getName()))
                .forEach(driver -> drivers.put(driver.getName(), driver));
        plugins.forEach(plugin -> drivers.put(plugin.name(), entry(plugin)));
        List<CSINodeDriver> wanted = List.copyOf(drivers.values());
        updateNode(node, plugins, wanted);
        if (stored.isPresent()) {
            update(stored.get(), wanted);
        } else {
            var _ = csiNodes.create(newCsiNode(node, wanted));
        }
    }

    private void updateNode(Node node, Collection<CsiPlugin> plugins, List<CSINodeDriver> drivers)
            throws InterruptedException {
        var patch = JsonNodeFactory.instance.objectNode();
        for (CsiPlugin plugin : plugins) {
            var missing = plugin.topology();
            missing.keySet().removeAll(node.getMetadata().getLabels().keySet());
            missing.forEach(
                    (label, value) -> patch.withObject("/metadata/labels").put(label, value));
        }
        var ids = new TreeMap<String, String>();
        drivers.forEach(driver -> ids.put(driver.getName(), driver.getNodeID()));
        String annotation = ids.isEmpty() ? null : new String(ObjectCodec.write(ids), UTF_8);
        if (!Objects.equals(annotation, node.getMetadata().getAnnotations().get(NODE_IDS))) {
            patch.withObject("/metadata/annotations").put(NODE_IDS, annotation);
        }
        if (!patch.isEmpty()) {
            var _ = nodes.patch(key, PatchType.MERGE, patch);
        }
    }

    /** An entry is immutable, so a changed one is removed first. */
    private void update(CSINode stored, List<CSINodeDriver> wanted) throws InterruptedException {
        CSINode current = stored;
        for (var step :
                List.of(drivers(stored).stream().filter(wanted::contains).toList(), wanted)) {
            if (!step.equals(drivers(current))) {
                current.setSpec(new CSINodeSpec(step));
                current = csiNodes.update(current);
            }
        }
    }

    private static List<CSINodeDriver> drivers(CSINode csiNode) {
        return csiNode.getSpec() == null
                ? List.of()
                : requireNonNullElse(csiNode.getSpec().getDrivers(), List.of());
    }

    private static CSINodeDriver entry(CsiPlugin plugin) {
        var driver = new CSINodeDriver();
        driver.setName(plugin.name());
        driver.setNodeID(plugin.info().getNodeId());
        driver.setTopologyKeys(List.copyOf(plugin.topology().keySet()));
        long limit = plugin.info().getMaxVolumesPerNode();
        if (limit > 0) {
            driver.setAllocatable(new VolumeNodeResources(Math.clamp(limit, 1, Integer.MAX_VALUE)));
        }
        return driver;
    }

    private static boolean isOwnedBy(CSINode csiNode, Node node) {
        return csiNode.getMetadata().getOwnerReferences().stream()
                .anyMatch(owner -> node.getMetadata().getUid().equals(owner.getUid()));
    }

    private static CSINode newCsiNode(Node node, List<CSINodeDriver> drivers) {
        var owner = new OwnerReference();
        owner.setApiVersion("v1");
        owner.setKind("Node");
        owner.setName(node.getMetadata().getName());
        owner.setUid(node.getMetadata().getUid());
        var csiNode = new CSINode();
        csiNode.setMetadata(new ObjectMeta());
        csiNode.getMetadata().setName(owner.getName());
        csiNode.getMetadata().setOwnerReferences(List.of(owner));
        csiNode.setSpec(new CSINodeSpec(drivers));
        return csiNode;
    }
}
