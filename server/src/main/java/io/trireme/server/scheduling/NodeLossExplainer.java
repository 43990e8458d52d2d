package io.trireme.server.scheduling;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodIP;
import io.trireme.api.GroupResource;
import io.trireme.api.pod.NodeSelectors;
import io.trireme.apiserver.ObjectReader;
import io.trireme.client.ObjectKey;
import io.trireme.client.json.ObjectCodec;
import io.trireme.controllers.workload.NodeStates;
import io.trireme.controllers.workload.Owners;
import io.trireme.controllers.workload.PodClaims;
import io.trireme.operations.status.QuorumLoss;
import io.trireme.scheduler.framework.DisplacedPod;
import io.trireme.scheduler.framework.DisplacedPod.Fate;
import io.trireme.scheduler.framework.NodeLossEvaluator;
import io.trireme.server.scheduling.NodeLoss.LostPod;
import io.trireme.server.scheduling.NodeLoss.LostService;
import io.trireme.server.scheduling.NodeLoss.LostVolume;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the effects of a node's loss in this server's scheduler and watch caches. */
public final class NodeLossExplainer {
    static final GroupResource NODES = new GroupResource("", "nodes");
    static final String HOLLOW = "trireme.io/hollow";

    private static final GroupResource SERVICES = new GroupResource("", "services");
    static final GroupResource VOLUMES = new GroupResource("", "persistentvolumes");

    private static final GroupResource SLICES =
            new GroupResource("discovery.k8s.io", "endpointslices");

    /** The resources whose objects an explanation names, from any namespace. */
    static final List<GroupResource> REVEALED =
            List.of(new GroupResource("", "pods"), SERVICES, VOLUMES);

    private static final Map<String, GroupResource> WITH_POD_TEMPLATE =
            Map.of(
                    "ReplicaSet", new GroupResource("apps", "replicasets"),
                    "StatefulSet", new GroupResource("apps", "statefulsets"),
                    "Job", new GroupResource("batch", "jobs"),
                    "ReplicationController", new GroupResource("", "replicationcontrollers"));

    private final NodeLossEvaluator scheduler;
    private final ObjectReader objects;
    private final Function<Set<String>, QuorumLoss> quorumWithout;

    /**
     * @param quorumWithout takes the names and addresses of a machine
     */
    public NodeLossExplainer(
            NodeLossEvaluator scheduler,
            ObjectReader objects,
            Function<Set<String>, QuorumLoss> quorumWithout) {
        this.scheduler = scheduler;
        this.objects = objects;
        this.quorumWithout = quorumWithout;
    }

    NodeLoss explain(Node node) throws InterruptedException {
        var failover = new CachedFailover(objects);
        return explain(node, failover, pods -> volumes(node, pods, failover));
    }

    /** The verdict does not depend on the volumes, whose search reads all of them. */
    NodeLoss explainWithoutVolumes(Node node, CachedFailover failover) throws InterruptedException {
        return explain(node, failover, _ -> List.of());
    }

    private NodeLoss explain(
            Node node, CachedFailover failover, Function<List<Pod>, List<LostVolume>> volumes)
            throws InterruptedException {
        String name = node.getMetadata().getName();
        List<DisplacedPod> displaced = displace(name, failover);
        List<Pod> pods = displaced.stream().map(DisplacedPod::pod).toList();
        return NodeLoss.of(
                name,
                !NodeStates.ready(node),
                quorumWithout.apply(hosts(node)),
                services(node, pods),
                displaced.stream()
                        .map(one -> withTemplate(one, name))
                        .sorted(
                                Comparator.comparing(DisplacedPod::fate)
                                        .thenComparing(one -> ObjectKey.of(one.pod())))
                        .map(NodeLossExplainer::describe)
                        .toList(),
                volumes.apply(pods));
    }

    /** A hollow node is no machine: its address is that of the process that simulates it. */
    private static Set<String> hosts(Node node) {
        if (NodeStates.labels(node).containsKey(HOLLOW)) {
            return Set.of();
        }
        var hosts = new HashSet<>(Set.of(node.getMetadata().getName()));
        if (node.getStatus() != null) {
            node.getStatus().getAddresses().forEach(address -> hosts.add(address.getAddress()));
        }
        return Set.copyOf(hosts);
    }

    /** An obstacle can depend on the node's other pods, which only a first evaluation lists. */
    private List<DisplacedPod> displace(String node, CachedFailover failover)
            throws InterruptedException {
        List<DisplacedPod> unhindered = scheduler.evaluateLoss(node, _ -> Optional.empty());
        Map<String, String> obstacles =
                failover.obstacles(node, unhindered.stream().map(DisplacedPod::pod).toList());
        if (obstacles.isEmpty()) {
            return unhindered;
        }
        Function<Pod, Optional<String>> obstacle =
                pod -> Optional.ofNullable(obstacles.get(pod.getMetadata().getUid()));
        return scheduler.evaluateLoss(node, obstacle).stream()
                .map(one -> withObstacle(one, obstacle.apply(one.pod()), failover))
                .toList();
    }

    /** A Deployment replaces its pod despite an obstacle, but the volume does not follow. */
    private static DisplacedPod withObstacle(
            DisplacedPod one, Optional<String> obstacle, CachedFailover failover) {
        return obstacle.isPresent()
                        && one.fate() == Fate.MOVES
                        && failover.hasExclusiveVolume(one.pod())
                ? new DisplacedPod(one.pod(), Fate.STAYS, "", obstacle.get(), one.hasReadyPeer())
                : one;
    }

    /**
     * A bound pod does not show whether its template names the node, and so bypasses scheduling.
     */
    private DisplacedPod withTemplate(DisplacedPod one, String node) {
        String namespace = one.pod().getMetadata().getNamespace();
        boolean pinned =
                Owners.controllerOf(one.pod())
                        .filter(owner -> WITH_POD_TEMPLATE.containsKey(owner.getKind()))
                        .flatMap(owner ->
                                objects.find(
                                        WITH_POD_TEMPLATE.get(owner.getKind()),
                                        namespace,
                                        owner.getName()))
                        .map(owner -> owner.at("/spec/template/spec/nodeName").asString(""))
                        .filter(node::equals)
                        .isPresent();
        return pinned
                ? new DisplacedPod(
                        one.pod(), Fate.STAYS, "", "its template sets nodeName", one.hasReadyPeer())
                : one;
    }

    private static LostPod describe(DisplacedPod one) {
        boolean stranded = one.fate() == Fate.STAYS || one.fate() == Fate.UNSCHEDULABLE;
        return new LostPod(
                one.pod().getMetadata().getNamespace(),
                one.pod().getMetadata().getName(),
                one.fate().name().toLowerCase(Locale.ROOT),
                one.nodeName(),
                one.reason(),
                stranded && !one.hasReadyPeer());
    }

    /** Only the slices of Services that may select one of the pods are read. */
    private List<LostService> services(Node node, List<Pod> pods) {
        Set<String> addresses =
                pods.stream()
                        .flatMap(pod -> Stream.ofNullable(pod.getStatus()))
                        .flatMap(status -> status.getPodIPs().stream())
                        .map(PodIP::getIp)
                        .collect(Collectors.toSet());
        var byNamespace =
                new TreeMap<>(
                        pods.stream()
                                .collect(
                                        Collectors.groupingBy(
                                                pod -> pod.getMetadata().getNamespace())));
        var lost = new ArrayList<LostService>();
        byNamespace.forEach((namespace, local) -> {
            Set<String> names =
                    objects.stream(SERVICES, namespace)
                            .filter(one -> local.stream().anyMatch(pod -> maySelect(one, pod)))
                            .map(service -> service.at("/metadata/name").asString(""))
                            .collect(Collectors.toSet());
            var endpoints = new ServiceEndpointCounts(node, addresses);
            objects.labelled(SLICES, namespace, ServiceEndpointCounts.SERVICE_LABEL, names)
                    .forEach(endpoints::add);
            lost.addAll(endpoints.lost(namespace));
        });
        return lost;
    }

    /** A Service without a selector can have any pod as its endpoint. */
    private static boolean maySelect(JsonNode service, Pod pod) {
        Map<String, String> labels = pod.getMetadata().getLabels();
        return service.at("/spec/selector")
                .propertyStream()
                .allMatch(term -> term.getValue().asString("").equals(labels.get(term.getKey())));
    }

    /** It includes the claimed volumes that no pod uses at the moment. */
    private List<LostVolume> volumes(Node node, List<Pod> pods, CachedFailover failover) {
        Set<String> claims =
                pods.stream()
                        .flatMap(pod -> PodClaims.of(pod).stream())
                        .map(ObjectKey::toString)
                        .collect(Collectors.toSet());
        return objects.stream(VOLUMES, "")
                .filter(volume -> volume.at("/spec/claimRef").isObject())
                .flatMap(volume -> findLost(volume, node, claims, failover).stream())
                .toList();
    }

    private static Optional<LostVolume> findLost(
            JsonNode volume, Node node, Set<String> claims, CachedFailover failover) {
        JsonNode ref = volume.at("/spec/claimRef");
        String name = volume.at("/metadata/name").asString("");
        String claim = ref.path("namespace").asString("") + "/" + ref.path("name").asString("");
        JsonNode required = volume.at("/spec/nodeAffinity/required");
        if (required.isObject()
                && isOnlyMatch(
                        ObjectCodec.fromTree(required, NodeSelector.class), node, failover)) {
            return Optional.of(
                    new LostVolume(name, claim, "its node affinity matches no other node"));
        }
        return volume.at("/spec/hostPath").isObject() && claims.contains(claim)
                ? Optional.of(
                        new LostVolume(name, claim, "it is a hostPath, whose data stays behind"))
                : Optional.empty();
    }

    private static boolean isOnlyMatch(NodeSelector selector, Node node, CachedFailover failover) {
        return matches(selector, node)
                && failover.nodes().get().stream()
                        .filter(other -> !ObjectKey.of(other).equals(ObjectKey.of(node)))
                        .noneMatch(other -> matches(selector, other));
    }

    private static boolean matches(NodeSelector selector, Node node) {
        return selector.getNodeSelectorTerms().stream()
                .anyMatch(term -> NodeSelectors.matches(term, node));
    }
}
