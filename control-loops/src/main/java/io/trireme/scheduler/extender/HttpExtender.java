package io.trireme.scheduler.extender;

import static io.trireme.scheduler.extender.ExtenderClient.field;
import static io.trireme.scheduler.framework.Fields.orEmpty;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.scheduler.framework.Extender;
import io.trireme.scheduler.framework.NodeInfo;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.Status;

import tools.jackson.databind.JsonNode;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;

/** An extender that is called over HTTP. */
public final class HttpExtender implements Extender {
    private final ExtenderConfig config;
    private final ExtenderClient client;

    public HttpExtender(ExtenderConfig config, SSLContext tls) {
        this.config = config;
        this.client = new ExtenderClient(config, tls);
    }

    @Override
    public String name() {
        return config.urlPrefix();
    }

    @Override
    public boolean isIgnorable() {
        return config.ignorable();
    }

    @Override
    public boolean isBinder() {
        return !config.verbs().bind().isEmpty();
    }

    @Override
    public boolean isInterested(Pod pod) {
        return config.managedResources().isEmpty()
                || Stream.concat(
                                orEmpty(pod.getSpec().getContainers()).stream(),
                                orEmpty(pod.getSpec().getInitContainers()).stream())
                        .map(Container::getResources)
                        .filter(Objects::nonNull)
                        .flatMap(resources ->
                                Stream.of(
                                        orEmpty(resources.getRequests()),
                                        orEmpty(resources.getLimits())))
                        .flatMap(amounts -> amounts.keySet().stream())
                        .anyMatch(config.managedResources()::contains);
    }

    @Override
    public FilterResult filter(Pod pod, List<NodeInfo> nodes) throws InterruptedException {
        String verb = config.verbs().filter();
        if (verb.isEmpty()) {
            return Extender.super.filter(pod, nodes);
        }
        JsonNode result = client.call(verb, arguments(pod, nodes));
        Stream<JsonNode> names =
                config.nodeCacheCapable() && field(result, "NodeNames").isArray()
                        ? field(result, "NodeNames").valueStream()
                        : field(result, "Nodes")
                                .path("items")
                                .valueStream()
                                .map(node -> node.at("/metadata/name"));
        Set<String> feasible = names.map(name -> name.asString("")).collect(Collectors.toSet());
        Set<String> offered = nodes.stream().map(NodeInfo::name).collect(Collectors.toSet());
        for (String name : feasible) {
            if (!offered.contains(name)) {
                throw client.failure(
                        verb, "it accepts the node \"" + name + "\", which was not offered");
            }
        }
        var rejected = new TreeMap<String, Status>();
        field(result, "FailedNodes")
                .properties()
                .forEach(node ->
                        rejected.put(
                                node.getKey(), Status.unschedulable(node.getValue().asString(""))));
        field(result, "FailedAndUnresolvableNodes")
                .properties()
                .forEach(node ->
                        rejected.put(
                                node.getKey(), Status.unresolvable(node.getValue().asString(""))));
        rejected.keySet().removeIf(name -> !offered.contains(name) || feasible.contains(name));
        return new FilterResult(feasible, rejected);
    }

    @Override
    public Map<String, Long> prioritize(Pod pod, List<NodeInfo> nodes) throws InterruptedException {
        String verb = config.verbs().prioritize();
        var scores = new HashMap<String, Long>();
        if (!verb.isEmpty()) {
            for (JsonNode priority : client.call(verb, arguments(pod, nodes))) {
                // kube-scheduler accepts scores above 10; the bound only prevents an overflow.
                long score = Math.clamp(field(priority, "Score").asLong(0), -1_000_000, 1_000_000);
                scores.put(field(priority, "Host").asString(""), score * config.weight());
            }
        }
        return scores;
    }

    private Map<String, ?> arguments(Pod pod, List<NodeInfo> nodes) {
        return config.nodeCacheCapable()
                ? Map.of("Pod", pod, "NodeNames", nodes.stream().map(NodeInfo::name).toList())
                : Map.of(
                        "Pod",
                        pod,
                        "Nodes",
                        Map.of("items", nodes.stream().map(NodeInfo::node).toList()));
    }

    @Override
    public void bind(Pod pod, String nodeName) throws InterruptedException {
        ObjectMeta metadata = pod.getMetadata();
        client.call(
                config.verbs().bind(),
                Map.of(
                        "PodName",
                        metadata.getName(),
                        "PodNamespace",
                        metadata.getNamespace(),
                        "PodUID",
                        metadata.getUid(),
                        "Node",
                        nodeName));
    }

    /** The extender may drop nodes and victims, but not add any. */
    @Override
    public Map<String, Victims> preempt(Pod pod, Map<String, Victims> candidates)
            throws InterruptedException {
        String verb = config.verbs().preempt();
        if (verb.isEmpty()) {
            return candidates;
        }
        var offered = new TreeMap<String, Object>();
        candidates.forEach((node, victims) ->
                offered.put(
                        node,
                        Map.of(
                                "Pods", victims.pods().stream().map(this::victimArgument).toList(),
                                "NumPDBViolations", victims.pdbViolations())));
        String form = config.nodeCacheCapable() ? "NodeNameToMetaVictims" : "NodeNameToVictims";
        JsonNode result = client.call(verb, Map.of("Pod", pod, form, offered));
        var accepted = new TreeMap<String, Victims>();
        for (var node : field(result, "NodeNameToMetaVictims").properties()) {
            Victims candidate = candidates.get(node.getKey());
            if (candidate == null) {
                throw client.failure(
                        verb,
                        "it accepts the node \"" + node.getKey() + "\", which was not offered");
            }
            var pods =
                    field(node.getValue(), "Pods")
                            .valueStream()
                            .map(victim ->
                                    requireVictim(candidate, field(victim, "UID").asString("")))
                            .toList();
            accepted.put(
                    node.getKey(),
                    new Victims(pods, field(node.getValue(), "NumPDBViolations").asLong(0)));
        }
        return accepted;
    }

    private Object victimArgument(PodInfo victim) {
        return config.nodeCacheCapable() ? Map.of("UID", victim.uid()) : victim.pod();
    }

    private PodInfo requireVictim(Victims candidate, String uid) {
        return candidate.pods().stream()
                .filter(victim -> victim.uid().equals(uid))
                .findFirst()
                .orElseThrow(() ->
                        client.failure(
                                config.verbs().preempt(),
                                "it names the victim with uid \""
                                        + uid
                                        + "\", which was not offered"));
    }
}
