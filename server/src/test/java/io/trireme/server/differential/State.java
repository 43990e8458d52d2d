package io.trireme.server.differential;

import static io.trireme.server.differential.Fields.items;
import static io.trireme.server.differential.Fields.name;
import static io.trireme.server.differential.Fields.text;

import static java.util.Comparator.comparing;
import static java.util.stream.Collectors.joining;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A snapshot of a sandbox, and its description without times, messages, hashes and generated names.
 * Nodes have no names in it either: one is known by its conditions, taints and pods, so it does not
 * matter which of two equal nodes a controller chose.
 */
final class State {
    private static final Set<String> IGNORED =
            Set.of(
                    "uid",
                    Sandbox.RESYNC_LABEL,
                    "resourceVersion",
                    "message",
                    "observedGeneration",
                    "collisionCount",
                    "startTime",
                    "completionTime",
                    "timeAdded",
                    "lastHeartbeatTime",
                    "lastProbeTime",
                    "lastUpdateTime",
                    "lastTransitionTime",
                    "lastPhaseTransitionTime",
                    "pod-template-hash",
                    "controller-uid",
                    "batch.kubernetes.io/controller-uid",
                    "controller.kubernetes.io/hash",
                    "controller-revision-hash",
                    "controller.kubernetes.io/pod-deletion-cost");

    private static final Predicate<String> GENERATED =
            Pattern.compile("w-.{3,}").asMatchPredicate();

    private final Map<Kind, List<JsonNode>> objects = new EnumMap<>(Kind.class);

    /** Replacements for generated names. */
    private final Map<String, String> aliases = new HashMap<>();

    private final Map<String, String> describedPods = new HashMap<>();
    private final String sandbox;

    State(Sandbox sandbox) {
        this.sandbox = sandbox.name();
        for (var kind : Kind.values()) {
            objects.put(kind, sandbox.all(kind));
        }
        all(Kind.REVISION)
                .forEach(one -> alias(one, Fields.version(one.at("/data/spec/template"))));
        all(Kind.REPLICA_SET).forEach(one -> alias(one, Fields.version(one.at("/spec/template"))));
        all(Kind.POD).forEach(pod -> alias(pod, Fields.version(pod) + serial(pod)));
        all(Kind.POD).forEach(pod -> describedPods.put(name(pod), describePod(pod)));
        objects.put(
                Kind.NODE, all(Kind.NODE).stream().sorted(comparing(this::describeNode)).toList());
    }

    private void alias(JsonNode object, String alias) {
        boolean generated = GENERATED.test(name(object));
        aliases.put(name(object), generated ? alias : name(object));
    }

    /** The pods of a DaemonSet are told apart by their nodes. */
    private static String serial(JsonNode pod) {
        return pod.path("spec").has("affinity") ? "" : "#" + text(pod, Kubelets.SERIAL);
    }

    List<JsonNode> all(Kind kind) {
        return objects.get(kind);
    }

    /** The nodes, in an order that is the same in equal states. */
    List<JsonNode> nodes() {
        return all(Kind.NODE);
    }

    /** The objects of a kind, in an order that is the same in equal states. */
    List<JsonNode> sorted(Kind kind) {
        return all(kind).stream().sorted(comparing(this::describeObject)).toList();
    }

    /** The pods, in an order that is the same in equal states. */
    List<JsonNode> pods() {
        var nodes = nodes().stream().map(Fields::name).toList();
        return all(Kind.POD).stream()
                .sorted(
                        comparing((JsonNode pod) -> describedPods.get(name(pod)))
                                .thenComparingInt(pod -> nodes.indexOf(Fields.node(pod))))
                .toList();
    }

    List<String> lines() {
        var lines = describeAllButPods();
        all(Kind.NODE).forEach(node -> lines.add(describeNode(node)));
        var nodes = all(Kind.NODE).stream().map(Fields::name).toList();
        all(Kind.POD).stream()
                .filter(pod -> !nodes.contains(Fields.node(pod)))
                .forEach(pod -> lines.add(describedPods.get(name(pod))));
        return lines.stream().sorted().toList();
    }

    /** The lines that do not depend on which old pods a DaemonSet's rollout replaces first. */
    List<String> linesOfAnyRollout() {
        String current =
                all(Kind.DAEMON_SET).stream()
                        .map(set -> Fields.version(set.at("/spec/template")))
                        .collect(joining());
        UnaryOperator<String> summary =
                line -> line.replaceAll("\\b(?!" + current + "\\b)[a-z]+-\\d\\b", "old");
        Stream<String> pods =
                all(Kind.POD).stream()
                        .map(pod -> aliases.get(name(pod)) + " " + describePodStatus(pod));
        return Stream.concat(describeAllButPods().stream(), pods).map(summary).sorted().toList();
    }

    /** Whether a controller has work that it may not have begun, perhaps because of a timer. */
    boolean pending(Kubelets kubelets) {
        var nodes = all(Kind.NODE).stream().map(Fields::name).toList();
        return all(Kind.NODE).stream().anyMatch(node -> pending(node, kubelets.silent(node)))
                || all(Kind.POD).stream()
                        .map(pod -> text(pod, "/spec/nodeName"))
                        .anyMatch(node -> !node.isEmpty() && !nodes.contains(node))
                || Kind.RECONCILED.stream()
                        .filter(kind -> kind != Kind.JOB && kind != Kind.BUDGET)
                        .flatMap(kind -> all(kind).stream())
                        .anyMatch(State::unobserved);
    }

    private static boolean pending(JsonNode node, boolean silent) {
        long taints =
                items(node, "/spec/taints")
                        .filter(taint -> text(taint, "/key").matches(".*/(not-ready|unreachable)"))
                        .count();
        return Fields.ready(node) ? silent || taints != 0 : taints != 2;
    }

    private static boolean unobserved(JsonNode object) {
        return !Fields.terminating(object)
                && !text(object, "/metadata/generation")
                        .equals(text(object, "/status/observedGeneration"));
    }

    private List<String> describeAllButPods() {
        var lines = new ArrayList<String>();
        lines.add(all(Kind.ENDPOINT_SLICE).isEmpty() ? "no EndpointSlice" : "some EndpointSlice");
        for (var kind : Kind.values()) {
            for (var object : all(kind)) {
                switch (kind) {
                    case NODE, POD -> {}
                    // Kubernetes creates the revision of a StatefulSet again while that is deleted.
                    case REVISION -> {
                        if (all(Kind.STATEFUL_SET).stream().noneMatch(Fields::terminating)) {
                            lines.add(kind + " " + describeObject(object));
                        }
                    }
                    case ENDPOINT_SLICE -> lines.addAll(describeEndpoints(object));
                    default -> lines.add(kind + " " + describeObject(object));
                }
            }
        }
        return lines;
    }

    private String describeObject(JsonNode object) {
        return describe(object.at("/metadata/name"))
                + describeMetadata(object)
                + fields(object, "/revision", "/spec/replicas", "/spec/minReadySeconds")
                + fields(object, "/spec/volumeName", "/spec/claimRef", "/status")
                        // Which of these a Deployment reported last depends on timing.
                        .replaceAll("NewReplicaSetCreated|FoundNewReplicaSet", "ReplicaSetUpdated")
                        .replaceAll(
                                Fields.terminating(object) ? " \\w+Revision=[\\w-]+" : "^$", "");
    }

    /** How endpoints are spread over slices depends on timing. */
    private List<String> describeEndpoints(JsonNode slice) {
        String common = fields(slice, "/ports", "/addressType") + describeOwners(slice);
        return items(slice, "/endpoints")
                .map(one -> fields(one, "/targetRef/name", "/conditions", "/hostname"))
                .map(endpoint -> "ENDPOINT" + endpoint + common)
                .toList();
    }

    private String describeNode(JsonNode node) {
        return "NODE"
                + fields(node, "/metadata/labels/pool", "/spec/taints")
                + fields(Fields.condition(node, "Ready"), "/status", "/reason")
                + all(Kind.POD).stream()
                        .filter(pod -> Fields.node(pod).equals(name(node)))
                        .map(pod -> "\n      " + describedPods.get(name(pod)))
                        .sorted()
                        .collect(joining());
    }

    private String describePod(JsonNode pod) {
        return "POD "
                + aliases.get(name(pod))
                + (name(pod).matches("w-\\d") ? serial(pod) : "")
                + describePodStatus(pod)
                + describeMetadata(pod)
                + fields(pod, "/spec/hostname", "/spec/subdomain", "/spec/volumes")
                + fields(pod, "/spec/containers/0/env")
                + " tolerations="
                + items(pod, "/spec/tolerations").map(this::describe).sorted().toList().hashCode();
    }

    private String describePodStatus(JsonNode pod) {
        return fields(pod, "/status/phase")
                + (Fields.ready(pod) ? " ready" : "")
                + (Fields.terminating(pod) ? " terminating" : "")
                + fields(Fields.condition(pod, "DisruptionTarget"), "/status", "/reason");
    }

    private String describeMetadata(JsonNode object) {
        return fields(object.path("metadata"), "/labels", "/annotations", "/finalizers")
                + fields(object, "/metadata/deletionGracePeriodSeconds")
                + describeOwners(object);
    }

    private String describeOwners(JsonNode object) {
        return fields(object, "/metadata/ownerReferences");
    }

    /** Describes the values at these pointers, unless they are empty. */
    private String fields(JsonNode object, String... pointers) {
        return Stream.of(pointers)
                .map(at -> field(at.substring(at.lastIndexOf('/') + 1), object.at(at)))
                .collect(joining());
    }

    private String field(String key, JsonNode value) {
        String described = IGNORED.contains(key) ? "" : describe(value);
        return described.isEmpty() || described.equals("{}") ? "" : " " + key + "=" + described;
    }

    /** Lists are described as sets, and so are objects. */
    private String describe(JsonNode value) {
        if (!value.isContainer()) {
            String text = value.asString("");
            return aliases.getOrDefault(
                    text, GENERATED.test(text) ? "gone" : text.replace(sandbox, "$"));
        }
        Stream<String> parts =
                value.isArray()
                        ? value.valueStream().map(this::describe)
                        : value.propertyStream().map(one -> field(one.getKey(), one.getValue()));
        return parts.filter(part -> !part.isEmpty())
                .map(String::strip)
                .sorted()
                .collect(joining(" ", "{", "}"));
    }
}
