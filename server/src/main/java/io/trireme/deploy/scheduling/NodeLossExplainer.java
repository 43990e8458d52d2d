package io.trireme.deploy.scheduling;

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
import io.trireme.deploy.scheduling.NodeLoss.LostPod;
import io.trireme.deploy.scheduling.NodeLoss.LostService;
import io.trireme.deploy.scheduling.NodeLoss.LostVolume;
import io.trireme.deploy.status.QuorumLoss;
import io.trireme.scheduler.framework.DisplacedPod;
import io.trireme.scheduler.framework.DisplacedPod.Fate;
import io.trireme.scheduler.framework.NodeLossEvaluator;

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
    private final CachedFailover failover;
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
        this.failover = new CachedFailover(objects);
        this.quorumWithout = quorumWithout;
    }

    NodeLoss explain(Node node) throws InterruptedException {
        return explain(node, pods -> volumes(node, pods));
    }

    /** The verdict does not depend on the volumes, whose search reads all of them. */
    NodeLoss explainWithoutVolumes(Node node) throws InterruptedException {
        return explain(node, _ -> List.of());
    }

    private NodeLoss explain(Node node, Function<List<Pod>, List<LostVolume>> volumes)
            throws InterruptedException {
        String name = node.getMetadata().getName();
        List<DisplacedPod> displaced = displace(name);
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
        return hosts;
    }

    /** An obstacle can depend on the node's other pods, which only a first evaluation lists. */
    private List<DisplacedPod> displace(String node) throws InterruptedException {
        List<DisplacedPod> unhindered = scheduler.evaluateLoss(node, _ -> Optional.empty());
        Map<String, String> obstacles =
                failover.obstacles(node, unhindered.stream().map(DisplacedPod::pod).toList());
        if (obstacles.isEmpty()) {
            return unhindered;
        }
        Function<Pod, Optional<String>> obstacle =
                pod -> Optional.ofNullable(obstacles.get(pod.getMetadata().getUid()));
        return scheduler.evaluateLoss(node, obstacle).stream()
                .map(one -> withObstacle(one, obstacle.apply(one.pod())))
                .toList();
    }

    /** A Deployment replaces its pod despite an obstacle, but the volume does not follow. */
    private DisplacedPod withObstacle(DisplacedPod one, Optional<String> obstacle) {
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
                        .flatMap(
                                owner ->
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
        byNamespace.forEach(
                (namespace, local) ->
                        objects.list(SERVICES, namespace).stream()
                                .filter(one -> local.stream().anyMatch(pod -> maySelect(one, pod)))
                                .map(service -> service.at("/metadata/name").asString(""))
                                .map(name -> new ObjectKey(namespace, name))
                                .flatMap(key -> findLost(key, node, addresses).stream())
                                .forEach(lost::add));
        return lost;
    }

    /** A Service without a selector can have any pod as its endpoint. */
    private static boolean maySelect(JsonNode service, Pod pod) {
        Map<String, String> labels = pod.getMetadata().getLabels();
        return service.at("/spec/selector")
                .propertyStream()
                .allMatch(term -> term.getValue().asString("").equals(labels.get(term.getKey())));
    }

    /** On a node that is not ready, the loss itself has made the endpoints unready. */
    private Optional<LostService> findLost(ObjectKey service, Node node, Set<String> addresses) {
        var endpoints = new HashSet<String>();
        String label = "kubernetes.io/service-name";
        for (var slice : objects.labelled(SLICES, service.namespace(), label, service.name())) {
            for (JsonNode endpoint : slice.path("endpoints")) {
                boolean ready = endpoint.at("/conditions/ready").asBoolean(true);
                String address = endpoint.at("/addresses/0").asString("");
                boolean here =
                        endpoint.path("nodeName").asString("").equals(node.getMetadata().getName())
                                || addresses.contains(address);
                if (ready && !here) {
                    return Optional.empty();
                }
                if (here && (ready || !NodeStates.ready(node))) {
                    // A pod with two address families is one endpoint.
                    endpoints.add(endpoint.at("/targetRef/name").asString(address));
                }
            }
        }
        return Optional.of(new LostService(service.namespace(), service.name(), endpoints.size()))
                .filter(_ -> !endpoints.isEmpty());
    }

    /** It includes the claimed volumes that no pod uses at the moment. */
    private List<LostVolume> volumes(Node node, List<Pod> pods) {
        Set<String> claims =
                pods.stream()
                        .flatMap(pod -> PodClaims.of(pod).stream())
                        .map(ObjectKey::toString)
                        .collect(Collectors.toSet());
        var lost = new ArrayList<LostVolume>();
        var others = new ArrayList<Node>();
        for (JsonNode volume : objects.list(VOLUMES, "")) {
            JsonNode ref = volume.at("/spec/claimRef");
            if (!ref.isObject()) {
                continue;
            }
            String name = volume.at("/metadata/name").asString("");
            String claim = ref.path("namespace").asString("") + "/" + ref.path("name").asString("");
            JsonNode required = volume.at("/spec/nodeAffinity/required");
            if (required.isObject()
                    && isOnlyMatch(
                            ObjectCodec.fromTree(required, NodeSelector.class), node, others)) {
                lost.add(new LostVolume(name, claim, "its node affinity matches no other node"));
            } else if (volume.at("/spec/hostPath").isObject() && claims.contains(claim)) {
                lost.add(new LostVolume(name, claim, "it is a hostPath, whose data stays behind"));
            }
        }
        return lost;
    }

    /**
     * @param others the other nodes; filled when they are first needed
     */
    private boolean isOnlyMatch(NodeSelector selector, Node node, List<Node> others) {
        if (!matches(selector, node)) {
            return false;
        }
        if (others.isEmpty()) {
            failover.nodes().stream()
                    .filter(other -> !ObjectKey.of(other).equals(ObjectKey.of(node)))
                    .forEach(others::add);
        }
        return others.stream().noneMatch(other -> matches(selector, other));
    }

    private static boolean matches(NodeSelector selector, Node node) {
        return selector.getNodeSelectorTerms().stream()
                .anyMatch(term -> NodeSelectors.matches(term, node));
    }
}
