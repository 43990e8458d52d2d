package io.trireme.server.differential;

import static io.trireme.server.differential.Fields.items;
import static io.trireme.server.differential.Fields.name;
import static io.trireme.server.differential.Fields.text;
import static io.trireme.server.differential.Step.SKIPPED;
import static io.trireme.server.differential.Step.Type.DISRUPTION;
import static io.trireme.server.differential.Step.Type.EDIT;
import static io.trireme.server.differential.Step.Type.REPEATED;

import io.trireme.server.differential.Step.Side;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** The steps that sequences are made of. An index counts modulo the number of candidates. */
final class Steps {
    static final Step ALL_PODS =
            new Step(
                    REPEATED,
                    "the kubelets work until they are done",
                    side -> side.kubelets().work(side.state(), Integer.MAX_VALUE));
    static final Step ONE_POD =
            new Step(
                    EDIT,
                    "the kubelets handle one pod",
                    side -> side.kubelets().work(side.state(), 1));

    @FunctionalInterface
    private interface ObjectAction {
        int take(Side side, JsonNode object) throws InterruptedException;
    }

    private Steps() {}

    static Step create(Kind kind, String body) {
        return new Step(
                EDIT, "create " + kind + " " + body, side -> side.sandbox().create(kind, body));
    }

    static Step edit(Kind kind, String spec) {
        return new Step(
                EDIT,
                "patch " + kind + " with " + spec,
                side -> side.sandbox().patch(kind, "w", "{'spec':{" + spec + "}}"));
    }

    static Step delete(Kind kind, String name, String propagation) {
        String options = "{'propagationPolicy':'" + propagation + "'}";
        return new Step(
                DISRUPTION,
                "delete %s %s: %s".formatted(kind, name, propagation),
                side -> side.sandbox().delete(kind, name, options));
    }

    /** Deletes an object that a controller has created. */
    static Step deleteDependent(Kind kind, int index, String propagation) {
        return on(
                state -> state.sorted(kind),
                index,
                "delete %s %d: %s".formatted(kind, index, propagation),
                (side, object) -> delete(kind, name(object), propagation).action().take(side));
    }

    static Step freeVolume(String name) {
        return new Step(
                EDIT,
                "remove the claimRef of " + name,
                side -> side.sandbox().patch(Kind.VOLUME, name, "{'spec':{'claimRef':null}}"));
    }

    static Step deletePod(int index, int graceSeconds) {
        String options = "{'gracePeriodSeconds':" + graceSeconds + "}";
        return onPod(
                index,
                "is deleted with a grace period of " + graceSeconds,
                (side, pod) -> side.sandbox().delete(Kind.POD, name(pod), options));
    }

    static Step evictPod(int index) {
        return onPod(index, "is evicted", (side, pod) -> side.sandbox().evict(name(pod)));
    }

    static Step exitPod(int index, int code) {
        return onPod(index, "exits with " + code, (side, pod) -> side.kubelets().exit(pod, code));
    }

    static Step toggleReadiness(int index) {
        return onPod(
                index,
                "changes its readiness",
                (side, pod) -> side.kubelets().probe(pod, !Fields.ready(pod)));
    }

    /** Makes its controller release a pod, or adopt it again. */
    static Step toggleLabel(int index) {
        return onPod(
                index,
                "loses or regains its label",
                (side, pod) -> {
                    String app = text(pod, "/metadata/labels/app").equals("w") ? "other" : "w";
                    String patch = "{'metadata':{'labels':{'app':'" + app + "'}}}";
                    return side.sandbox().patch(Kind.POD, name(pod), patch);
                });
    }

    /** Adds or removes the taint that tolerant versions tolerate. */
    static Step toggleTaint(int index, String effect) {
        return onNode(
                index,
                "gains or loses a taint " + effect,
                (side, node) -> {
                    var others = items(node, "/spec/taints").filter(Steps::automatic).toList();
                    var own =
                            others.size() < node.at("/spec/taints").size()
                                    ? Stream.empty()
                                    : Stream.of("{'key':'test','effect':'" + effect + "'}");
                    var taints = Stream.concat(others.stream(), own).toList();
                    return side.sandbox()
                            .patch(Kind.NODE, name(node), "{'spec':{'taints':" + taints + "}}");
                });
    }

    private static boolean automatic(JsonNode taint) {
        return !text(taint, "/key").equals("test");
    }

    static Step toggleCordon(int index) {
        return onNode(
                index,
                "is cordoned or uncordoned",
                (side, node) -> {
                    boolean cordon = !node.at("/spec/unschedulable").asBoolean(false);
                    return side.sandbox()
                            .patch(
                                    Kind.NODE,
                                    name(node),
                                    "{'spec':{'unschedulable':" + cordon + "}}");
                });
    }

    /** Takes a node out of the workload's node selector, or back in. */
    static Step togglePool(int index) {
        return onNode(
                index,
                "leaves or rejoins the pool",
                (side, node) -> {
                    String pool = text(node, "/metadata/labels/pool").equals("none") ? "$" : "none";
                    String patch = "{'metadata':{'labels':{'pool':'" + pool + "'}}}";
                    return side.sandbox().patch(Kind.NODE, name(node), patch);
                });
    }

    /** At most one node is down, because controllers stop evicting if most of a zone is. */
    static Step toggleHealth(int index, boolean silently) {
        return onNode(
                index,
                (silently ? "falls silent" : "is not ready") + ", or the failed node recovers",
                (side, node) -> {
                    for (var other : side.state().nodes()) {
                        if (!Fields.ready(other)) {
                            return side.kubelets().report(name(other), "True");
                        }
                    }
                    if (!silently) {
                        return side.kubelets().report(name(node), "False");
                    }
                    side.kubelets().silence(name(node));
                    return 1;
                });
    }

    static Step addNode() {
        return new Step(EDIT, "a node joins", side -> side.kubelets().register("$-new"));
    }

    static Step deleteNode(int index) {
        return onNode(
                index,
                "is deleted",
                (side, node) -> side.sandbox().delete(Kind.NODE, name(node), "{}"));
    }

    private static Step onPod(int index, String text, ObjectAction action) {
        Function<State, List<JsonNode>> running =
                state -> state.pods().stream().filter(Fields::running).toList();
        return on(running, index, "running pod " + index + " " + text, action);
    }

    private static Step onNode(int index, String text, ObjectAction action) {
        return on(State::nodes, index, "node " + index + " " + text, action);
    }

    private static Step on(
            Function<State, List<JsonNode>> candidates,
            int index,
            String text,
            ObjectAction action) {
        return new Step(
                DISRUPTION,
                text,
                side -> {
                    var all = candidates.apply(side.state());
                    return all.isEmpty() ? SKIPPED : action.take(side, all.get(index % all.size()));
                });
    }
}
