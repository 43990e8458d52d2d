package io.trireme.server.differential;

import static io.trireme.server.differential.Fields.items;
import static io.trireme.server.differential.Fields.name;
import static io.trireme.server.differential.Fields.text;

import tools.jackson.databind.JsonNode;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The scheduler and the kubelets of one sandbox. Their decisions depend only on the {@link State},
 * so they act alike in both clusters.
 *
 * <p>They report times in the distant past, so that neither {@code minReadySeconds} nor a Job's
 * backoff makes the test wait. Each pod gets a serial number, which is its deletion cost and orders
 * its ready time, so that a controller's choice among pods is determined.
 */
final class Kubelets {
    static final Duration NODE_GRACE = Duration.ofSeconds(30);
    static final String SERIAL =
            "/metadata/annotations/controller.kubernetes.io~1pod-deletion-cost";

    private static final Instant PAST = Instant.parse("2025-01-01T00:00:00Z");
    private static final String LEASES =
            "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases";

    private final Sandbox sandbox;
    private final Set<String> silent = new HashSet<>();
    private Instant renewed = Instant.now();
    private int serial;

    Kubelets(Sandbox sandbox) {
        this.sandbox = sandbox;
    }

    /** Whether a pod has been ready for longer than {@code minReadySeconds}. */
    static boolean available(JsonNode pod) {
        return Fields.ready(pod) && !Fields.version(pod).startsWith("slow");
    }

    int register(String node) throws InterruptedException {
        return sandbox.create(
                Kind.NODE,
                "{'metadata':{'name':'%s','labels':{'pool':'$'}},%s}"
                        .formatted(node, nodeStatus("True")));
    }

    int report(String node, String ready) throws InterruptedException {
        silent.remove(node);
        return sandbox.patch(Kind.NODE, node + "/status", "{" + nodeStatus(ready) + "}");
    }

    private static String nodeStatus(String ready) {
        return "'status':{'conditions':[{'type':'Ready','status':'%s','lastHeartbeatTime':'%s'}]}"
                .formatted(ready, Instant.now().truncatedTo(ChronoUnit.SECONDS));
    }

    /** Stops a node's heartbeats until its next {@link #report}. */
    void silence(String node) {
        silent.add(node);
    }

    boolean silent(JsonNode node) {
        return silent.contains(name(node));
    }

    /** Renews the nodes' Leases if that is due. */
    void heartbeat() throws InterruptedException {
        if (Instant.now().isBefore(renewed.plus(NODE_GRACE.dividedBy(3)))) {
            return;
        }
        renewed = Instant.now();
        String now = renewed.truncatedTo(ChronoUnit.SECONDS).toString().replace("Z", ".000000Z");
        for (var node : sandbox.all(Kind.NODE)) {
            String lease =
                    "{'metadata':{'name':'%s'},'spec':{'renewTime':'%s'}}"
                            .formatted(name(node), now);
            if (!silent(node)
                    && !sandbox.call("PATCH", LEASES + "/" + name(node), lease).success()) {
                sandbox.call("POST", LEASES, lease);
            }
        }
    }

    /**
     * Starts waiting pods, or else ends terminating pods, of one version. Doing more at once would
     * race with the controllers.
     *
     * @return the number of pods that were handled
     */
    int work(State state, int podsMax) throws InterruptedException {
        var pods = state.pods().stream().filter(pod -> findNode(state, pod).isPresent()).toList();
        var starting = batch(pods, Kubelets::waiting, podsMax);
        for (var pod : starting) {
            start(pod, findNode(state, pod).orElseThrow());
        }
        var ending = batch(pods, Kubelets::inGracePeriod, starting.isEmpty() ? podsMax : 0);
        for (var pod : ending) {
            if (pod.path("metadata").has("finalizers") && !Fields.finished(pod)) {
                exit(pod, 143);
            }
            sandbox.delete(Kind.POD, name(pod), "{'gracePeriodSeconds':0}");
        }
        return starting.size() + ending.size();
    }

    private static List<JsonNode> batch(List<JsonNode> pods, Predicate<JsonNode> due, int max) {
        var all = pods.stream().filter(due).toList();
        return all.stream()
                .filter(pod -> Fields.version(pod).equals(Fields.version(all.getFirst())))
                .limit(max)
                .toList();
    }

    private static boolean waiting(JsonNode pod) {
        return !Fields.terminating(pod)
                && !Fields.finished(pod)
                && (!Fields.running(pod) || markedNotReady(pod));
    }

    private static boolean inGracePeriod(JsonNode pod) {
        return pod.at("/metadata/deletionGracePeriodSeconds").asInt(0) > 0;
    }

    /** Whether the node lifecycle controller has overruled the kubelet. */
    private static boolean markedNotReady(JsonNode pod) {
        return !Fields.ready(pod) && pod.at("/status/containerStatuses/0/ready").asBoolean(false);
    }

    /** Returns the pod's node if that is ready, or else chooses one whose taints it tolerates. */
    private Optional<String> findNode(State state, JsonNode pod) {
        List<String> nodes =
                state.nodes().stream()
                        .filter(Fields::ready)
                        .filter(node -> pod.path("spec").has("nodeName") || tolerates(pod, node))
                        .map(Fields::name)
                        .filter(node -> Fields.node(pod).isEmpty() || Fields.node(pod).equals(node))
                        .toList();
        return nodes.isEmpty() ? Optional.empty() : Optional.of(nodes.get(serial % nodes.size()));
    }

    private static boolean tolerates(JsonNode pod, JsonNode node) {
        var tolerated = items(pod, "/spec/tolerations").map(one -> text(one, "/key")).toList();
        return items(node, "/spec/taints").allMatch(one -> tolerated.contains(text(one, "/key")));
    }

    private void start(JsonNode pod, String node) throws InterruptedException {
        if (!pod.path("spec").has("nodeName")) {
            String binding =
                    """
                    {'metadata':{'name':'%s','annotations':\
                    {'controller.kubernetes.io/pod-deletion-cost':'%d'}},'target':{'name':'%s'}}\
                    """
                            .formatted(name(pod), ++serial, node);
            String path = Kind.POD.path(sandbox.name()) + "/" + name(pod) + "/binding";
            if (!sandbox.call("POST", path, binding).success()) {
                return; // A controller has just deleted the pod.
            }
        }
        probe(pod, !Fields.version(pod).startsWith("broken"));
    }

    /** Reports that a pod runs, and the result of its readiness probe. */
    int probe(JsonNode pod, boolean ready) throws InterruptedException {
        // A Job's backoff begins when the container ends, or else when the pod is deleted.
        boolean ofJob = text(pod, "/spec/restartPolicy").equals("Never");
        return reportPod(pod, "Running", ready, ofJob ? terminated(0) : "'running':{}");
    }

    int exit(JsonNode pod, int code) throws InterruptedException {
        return reportPod(pod, code == 0 ? "Succeeded" : "Failed", false, terminated(code));
    }

    private static String terminated(int code) {
        return "'terminated':{'exitCode':%d,'finishedAt':'%s'}".formatted(code, PAST);
    }

    private int reportPod(JsonNode pod, String phase, boolean ready, String state)
            throws InterruptedException {
        int number = pod.at(SERIAL).asInt(serial);
        var since =
                Fields.version(pod).startsWith("slow")
                        ? Instant.now().truncatedTo(ChronoUnit.SECONDS)
                        : PAST.plusSeconds(number);
        var disruption = Fields.condition(pod, "DisruptionTarget");
        String status =
                """
                {'status':{'phase':'%s','podIP':'10.1.0.%d',\
                'conditions':[{'type':'Ready','status':'%s','lastTransitionTime':'%s'}%s],\
                'containerStatuses':[{'name':'main','ready':%b,'state':{%s}}]}}\
                """
                        .formatted(
                                phase,
                                number,
                                ready ? "True" : "False",
                                since,
                                disruption.isMissingNode() ? "" : "," + disruption,
                                ready,
                                state);
        return sandbox.patch(Kind.POD, name(pod) + "/status", status);
    }
}
