package io.trireme.benchmarks.node;

import io.trireme.chaostests.cluster.ClusterState;
import io.trireme.chaostests.cluster.Kubectl;
import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.chaostests.cluster.RunningCommand;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * One power cut under the example application. The machine is a node and a server, and the server
 * leads both Raft and the controllers. Times are seconds of the kernel's uptime, which pods share.
 */
final class PowerCut {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    /** Longer than a request's timeout, so that every failure before it has been logged. */
    private static final double STEADY_SECONDS = 4;

    /** Logs the start, end and response of each request. Those to a dead node hang. */
    private static final String LOAD =
            """
            trap 'exit 0' TERM
            until wget -qO- http://web >/dev/null 2>&1; do sleep 0.2; done
            while :; do
              (read start _ </proc/uptime; body=$(timeout 1 wget -qO- http://web 2>/dev/null)
               read end _ </proc/uptime; echo "$start $end ${body##* }") 2>/dev/null &
              sleep 0.1
            done\
            """;

    /**
     * @param pod empty if the request failed
     */
    private record Request(double start, double end, String pod) {}

    private final RunningCluster cluster;
    private final String namespace;
    private final Kubectl kubectl;
    private List<String> oldPods = List.of();
    private String server = "";
    private double cutAt;
    private double slicesAt;

    private PowerCut(RunningCluster cluster, String namespace) {
        this.cluster = cluster;
        this.namespace = namespace;
        this.kubectl = cluster.kubectl().inNamespace(namespace).withLimit(LIMIT);
    }

    /** Starts the application, cuts the power, and returns when the EndpointSlices show it. */
    static PowerCut cause(RunningCluster cluster, String namespace)
            throws IOException, InterruptedException {
        var cut = new PowerCut(cluster, namespace);
        cut.deploy();
        cut.cut();
        return cut;
    }

    double untilSlicesFollow() {
        return slicesAt - cutAt;
    }

    /** The start of the last request that failed. */
    double untilRequestsSucceed() throws IOException, InterruptedException {
        while (true) {
            List<Request> requests = awaitRequests();
            double last =
                    requests.stream()
                            .filter(request -> request.pod().isEmpty())
                            .mapToDouble(Request::start)
                            .reduce(cutAt, Math::max);
            if (requests.getLast().start() > last + STEADY_SECONDS) {
                return last - cutAt;
            }
        }
    }

    double untilReplacementServes() throws IOException, InterruptedException {
        while (true) {
            for (Request request : awaitRequests()) {
                if (!request.pod().isEmpty() && !oldPods.contains(request.pod())) {
                    return request.end() - cutAt;
                }
            }
        }
    }

    void restorePower() throws IOException, InterruptedException {
        run("delete --wait=false namespace " + namespace);
        cluster.kill(server);
        cluster.restart();
    }

    private void deploy() throws IOException, InterruptedException {
        run("create namespace " + namespace);
        run("wait --for=create serviceaccount/default");
        kubectl.run("apply", "-f", "deploy/examples/web.yaml").requireSuccess();
        run("rollout status deployment/web");
        oldPods =
                List.of(
                        run("get pods -l app=web -o jsonpath={.items[*].metadata.name}")
                                .split(" "));
    }

    private void cut() throws IOException, InterruptedException {
        server =
                cluster.awaitStatus(ClusterState::whole, LIMIT)
                        .holder("controller-manager")
                        .orElseThrow();
        cluster.trireme("store move-leader", server, "--timeout=1m").requireSuccess();
        String survivor = server.equals("server-1") ? "server-2" : "server-1";
        String node = server.replace("server", "node");
        String pod =
                run(
                        "get pods -l app=web --field-selector=spec.nodeName="
                                + node
                                + " -o jsonpath={.items[0].metadata.name}");
        try (var slices = awaitNotReady(pod, survivor)) {
            startLoad(survivor.replace("server", "node"));
            // A machine without power closes no connection.
            String script =
                    "ip link set veth%d down && kill -STOP %d && cat /proc/uptime"
                            .formatted(cluster.process(node).pid(), cluster.process(server).pid());
            try (var unplug = onGateway("sh", "-c", script)) {
                cutAt = seconds(unplug.await(LIMIT).requireSuccess().out());
            }
            cluster.kill(node);
            slices.await(LIMIT).requireSuccess();
            slicesAt = uptime();
        }
    }

    private void startLoad(String node) throws IOException, InterruptedException {
        kubectl.run(
                        "run",
                        "load",
                        "--image=localhost/trireme/busybox:1",
                        "--overrides={\"spec\":{\"nodeName\":\"" + node + "\"}}",
                        "--command",
                        "--",
                        "sh",
                        "-c",
                        LOAD)
                .requireSuccess();
        run("wait --for=condition=Ready pod/load");
        cutAt = uptime();
        var _ = untilRequestsSucceed();
    }

    /** Watches a server that survives, so that the balancer's failover is not measured. */
    private RunningCommand awaitNotReady(String pod, String survivor) throws IOException {
        return kubectl.start(
                "--server=" + cluster.apiAddress(survivor),
                "wait",
                "endpointslices",
                "--selector=kubernetes.io/service-name=web",
                "--timeout=2m",
                "--for=jsonpath={.endpoints[?(@.targetRef.name==\"%s\")].conditions.ready}=false"
                        .formatted(pod));
    }

    private RunningCommand onGateway(String... command) throws IOException {
        var all =
                new ArrayList<>(
                        List.of(
                                "nsenter",
                                "--net",
                                "--target=" + cluster.process("network").pid()));
        all.addAll(List.of(command));
        return RunningCommand.start(all, Map.of(), "");
    }

    /** Polls slowly, because kubectl takes CPU time from the cluster. */
    private List<Request> awaitRequests() throws IOException, InterruptedException {
        while (uptime() < cutAt + LIMIT.toSeconds()) {
            Thread.sleep(Duration.ofSeconds(3));
            var log = kubectl.run("logs", "load", "--request-timeout=5s");
            List<Request> requests =
                    log.out()
                            .lines()
                            .filter(line -> line.matches("[0-9.]+ [0-9.]+ .*"))
                            .map(line -> line.split(" ", 3))
                            .map(words ->
                                    new Request(seconds(words[0]), seconds(words[1]), words[2]))
                            .toList();
            if (log.success() && !requests.isEmpty()) {
                return requests;
            }
        }
        throw new IllegalStateException("the application has not recovered after " + LIMIT);
    }

    private static double uptime() throws IOException {
        return seconds(Files.readString(Path.of("/proc/uptime")));
    }

    private static double seconds(String text) {
        return Double.parseDouble(text.split(" ", 2)[0]);
    }

    private String run(String line) throws IOException, InterruptedException {
        return kubectl.run(line.split(" ")).requireSuccess().out().strip();
    }
}
