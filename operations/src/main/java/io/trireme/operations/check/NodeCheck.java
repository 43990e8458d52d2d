package io.trireme.operations.check;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.trireme.api.names.PodNetworkMode;
import io.trireme.api.pod.PodStates;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.ListOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.json.StatusReader;
import io.trireme.config.wait.Wait;
import io.trireme.controllers.workload.NodeStates;
import io.trireme.node.cri.CriException;
import io.trireme.node.task.Deadline;

import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** The checks of one node. */
final class NodeCheck {
    private final Node node;
    private final ApiClient api;
    private final CheckPods pods;
    private final Timeouts timeouts;
    private final Findings findings;

    // These are set once START has passed.
    private Pod client;
    private Pod server;
    private Optional<Service> service = Optional.empty();

    private interface Step {
        void run() throws IOException, InterruptedException;
    }

    NodeCheck(Node node, ApiClient api, CheckPods pods, Timeouts timeouts) {
        this.node = node;
        this.findings = new Findings(PodNetworkMode.of(node.getMetadata().getAnnotations()));
        this.api = api;
        this.pods = pods;
        this.timeouts = timeouts;
    }

    String name() {
        return node.getMetadata().getName();
    }

    Findings findings() {
        return findings;
    }

    /**
     * Runs the checks that need no other node.
     *
     * @param index distinguishes the names of this node's objects
     */
    void runLocal(int index) throws InterruptedException {
        // Pods on a node that is down would keep the namespace from being deleted.
        if (NodeStates.ready(node)) {
            attempt(Check.START, () -> start(index));
        }
        if (findings.passed(Check.START)) {
            // Both wait for their timeout if the kubelet's port is blocked.
            Parallel.run(
                    List.of(
                            () -> attempt(Check.LOGS, this::readLog),
                            () -> attempt(Check.EXEC, this::probeLocal)));
        }
    }

    /**
     * Connects to each API server. The Service's address would hide a blocked one, because a
     * repeated probe reaches another.
     */
    void probeApiServers() throws InterruptedException {
        attempt(
                Check.EXEC,
                () -> {
                    List<String> servers = apiServers();
                    var results =
                            run(
                                    new Probes()
                                            .add(
                                                    Check.POD_TO_SERVER,
                                                    "connect",
                                                    servers.toArray()));
                    // A server that has just stopped is still listed for a moment.
                    if (!servers.isEmpty() && apiServers().containsAll(servers)) {
                        results.forEach(findings::add);
                    }
                });
    }

    /** The address and the port of each ready endpoint of the Service {@code kubernetes}. */
    private List<String> apiServers() throws InterruptedException {
        var servers = new ArrayList<String>();
        var selector = ListOptions.labels("kubernetes.io/service-name=kubernetes");
        for (EndpointSlice slice :
                api.resource(EndpointSlice.class).list("default", selector).items()) {
            for (var endpoint : slice.getEndpoints()) {
                if (endpoint.getConditions() == null
                        || !Boolean.FALSE.equals(endpoint.getConditions().getReady())) {
                    servers.add(
                            endpoint.getAddresses().getFirst()
                                    + " "
                                    + slice.getPorts().getFirst().getPort());
                }
            }
        }
        return servers;
    }

    /** The pod that responds with its name. */
    ObjectKey serverPod() {
        return ObjectKey.of(server);
    }

    /** Probes another node's server pod, and this node's own through the other node's port. */
    Map<Check, Optional<String>> probe(NodeCheck other) throws InterruptedException {
        var target = other.server.getStatus();
        var probes =
                new Probes()
                        .fetch(Check.CROSS_NODE, target.getPodIP(), ProbePod.PORT, other.server)
                        .add(Check.MTU, "mtu", target.getPodIP());
        if (findings.passed(Check.NODE_PORT) && other.findings.passed(Check.NODE_PORT)) {
            probes.fetch(Check.NODE_PORT, target.getHostIP(), nodePort(), server);
        }
        var results = new EnumMap<Check, Optional<String>>(Check.class);
        attempt(Check.EXEC, () -> results.putAll(run(probes)));
        dropConsequences(results, Check.CROSS_NODE, Check.MTU, Check.NODE_PORT);
        return results;
    }

    /** Reads the Node again, because the check's own pods can set or clear a condition. */
    void readConditions() throws InterruptedException {
        Node current =
                NodeStates.ready(node)
                        ? api.resource(Node.class).find("", name()).orElse(node)
                        : node;
        findings.add(Check.CONDITIONS, NodeConditions.findAbnormal(current));
    }

    private void start(int index) throws IOException, InterruptedException {
        var deadline = Deadline.in(timeouts.start());
        ObjectKey serverKey = pods.create(ProbePod.of("server-" + index, name()));
        ObjectKey clientKey = pods.create(ProbePod.of("client-" + index, name()));
        attempt(Check.SERVICE, () -> service = pods.expose(serverKey));
        server = awaitReady(serverKey, deadline);
        client = awaitReady(clientKey, deadline);
        findings.pass(Check.START);
    }

    private Pod awaitReady(ObjectKey key, Deadline deadline)
            throws IOException, InterruptedException {
        // A node may list its own pods, but may not get one that does not exist yet.
        var selector =
                new ListOptions(
                        "", "spec.nodeName=" + name() + ",metadata.name=" + key.name(), 0, "");
        Wait wait = Wait.upTo(deadline.left()).every(Timeouts.POLL_PERIOD);
        var retries = Deadline.in(timeouts.retries());
        while (true) {
            Optional<Pod> pod =
                    api.resource(Pod.class).list(key.namespace(), selector).items().stream()
                            .findAny();
            if (pod.filter(PodStates::ready)
                    .map(ready -> ready.getStatus().getPodIP())
                    .isPresent()) {
                return pod.orElseThrow();
            }
            Optional<String> failure = pod.flatMap(ProbePod::findFailure);
            if (failure.isEmpty()) {
                retries = Deadline.in(timeouts.retries());
            }
            if (retries.passed() || !wait.pause()) {
                throw new IOException(
                        failure.isPresent() ? failure.get() : describeTimeout(key, pod));
            }
        }
    }

    private String describeTimeout(ObjectKey key, Optional<Pod> pod) throws InterruptedException {
        String timeout = "the pod did not start within " + timeouts.start().toSeconds() + " s";
        if (pod.filter(ProbePod::hasSandbox).isPresent()) {
            return timeout;
        }
        return timeout + pods.findObstacle(key).map(obstacle -> "; " + obstacle).orElse("");
    }

    private void readLog() throws IOException, InterruptedException {
        if (!pods.usesKubeletPort()) {
            return;
        }
        var key = ObjectKey.of(server);
        var call =
                ApiCall.get(
                        "/api/v1/namespaces/%s/pods/%s/log?container=check&limitBytes=4096"
                                .formatted(key.namespace(), key.name()));
        Wait wait = Wait.upTo(timeouts.retries()).every(Timeouts.POLL_PERIOD);
        do {
            var response = api.call(call);
            if (!response.success()) {
                throw new ApiClientException(
                        StatusReader.read(response.status(), response.headers(), response.body()));
            }
            if (new String(response.body(), UTF_8).contains(key.name())) {
                findings.pass(Check.LOGS);
                return;
            }
        } while (wait.pause());
        throw new IOException("the log lacks the line that the pod printed");
    }

    private void probeLocal() throws IOException, InterruptedException {
        var probes =
                new Probes()
                        .add(Check.VOLUME, "volume", client.getMetadata().getName())
                        .add(Check.MEMORY, "memory", ProbePod.MEMORY_LIMIT_BYTES)
                        .add(Check.DNS, "dns")
                        .add(Check.API, "api")
                        .fetch(
                                Check.POD_TO_POD,
                                server.getStatus().getPodIP(),
                                ProbePod.PORT,
                                server);
        if (service.isPresent()) {
            probes.fetch(
                            Check.SERVICE,
                            service.get().getSpec().getClusterIP(),
                            ProbePod.PORT,
                            server)
                    .fetch(Check.NODE_PORT, server.getStatus().getHostIP(), nodePort(), server);
        }
        Map<Check, Optional<String>> results = run(probes);
        dropConsequences(results, Check.SERVICE, Check.NODE_PORT, Check.API);
        dropConsequences(results, Check.POD_TO_POD, Check.SERVICE, Check.NODE_PORT, Check.API);
        results.forEach(findings::add);
        if (pods.usesKubeletPort()) {
            findings.pass(Check.EXEC);
        }
    }

    private int nodePort() {
        return service.orElseThrow().getSpec().getPorts().getFirst().getNodePort();
    }

    private Map<Check, Optional<String>> run(Probes probes)
            throws IOException, InterruptedException {
        return probes.parse(pods.exec(client, probes.command(timeouts.retries())));
    }

    private static void dropConsequences(
            Map<Check, Optional<String>> results, Check cause, Check... consequences) {
        if (results.getOrDefault(cause, Optional.empty()).isPresent()) {
            Stream.of(consequences).forEach(results::remove);
        }
    }

    private void attempt(Check check, Step step) throws InterruptedException {
        try {
            step.run();
        } catch (IOException | ApiClientException | ApiUnreachableException e) {
            findings.fail(check, Objects.toString(e.getMessage(), e.toString()));
        } catch (CriException e) {
            // Only a worker's check calls containerd itself, so the kubelet's port is not the
            // cause.
            findings.fail(Check.START, e.description());
        }
    }
}
