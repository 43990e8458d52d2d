package io.trireme.server.differential;

import com.codahale.metrics.MetricRegistry;

import io.trireme.apiserver.User;
import io.trireme.apiserver.differential.KubeApiServer;
import io.trireme.apiserver.registry.TestRegistry;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;
import io.trireme.config.loopback.LoopbackTransport;
import io.trireme.controllers.ControllerManager;
import io.trireme.controllers.ControllerManagerConfig;
import io.trireme.controllers.nodelifecycle.NodeLifecycleConfig;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Kubernetes as processes and Trireme in this process, with the same controllers and settings. */
final class Clusters implements AutoCloseable {
    private static final List<String> CONTROLLERS =
            Stream.of(
                            "deployment",
                            "replicaset",
                            "statefulset",
                            "daemonset",
                            "job",
                            "disruption",
                            "endpointslice",
                            "garbage-collector",
                            "pod-garbage-collector",
                            "node-lifecycle",
                            "taint-eviction",
                            "persistentvolume-binder",
                            "persistentvolume-protection",
                            "persistentvolumeclaim-protection")
                    .map(name -> name + "-controller")
                    .toList();

    /** This is on by default since 1.35. */
    private static final String GATES =
            "--feature-gates=DeploymentReplicaSetTerminatingReplicas=true";

    private static final int EVICTIONS_PER_SECOND = 100;
    private static final Duration CALL_LIMIT = Duration.ofMinutes(5);

    private final Deque<Runnable> closing = new ArrayDeque<>();
    private Cluster kubernetes;
    private Cluster trireme;

    /**
     * @param program kube-apiserver, with kube-controller-manager beside it
     */
    void start(Path program, Path directory) throws IOException, InterruptedException {
        kubernetes = Cluster.open(startKubernetes(program, directory));
        closing.push(kubernetes::close);
        trireme = Cluster.open(startTrireme());
        closing.push(trireme::close);
        // An empty sequence ends once the controllers of both clusters are at work.
        compare(new Sequence(0, Kind.VOLUME, List.of()), Duration.ofSeconds(1));
    }

    Outcome compare(Sequence sequence, Duration quiet) throws InterruptedException {
        return Comparison.run(sequence, quiet, kubernetes, trireme);
    }

    private ApiClient startKubernetes(Path program, Path directory)
            throws IOException, InterruptedException {
        var server = new KubeApiServer(directory);
        closing.push(server::close);
        // Events are not compared, and would be a third of all writes.
        server.start(
                program,
                GATES,
                "--runtime-config=/v1/events=false",
                "--enable-priority-and-fairness=false",
                "--max-mutating-requests-inflight=0",
                "--http2-max-streams-per-connection=1000");
        server.startControllerManager(
                program.resolveSibling("kube-controller-manager"),
                GATES,
                "--controllers=" + String.join(",", CONTROLLERS),
                "--kube-api-qps=1000",
                "--kube-api-burst=1000",
                "--pvclaimbinder-sync-period=3s",
                "--node-monitor-period=2s",
                "--node-monitor-grace-period=" + Kubelets.NODE_GRACE.toSeconds() + "s",
                "--node-eviction-rate=" + EVICTIONS_PER_SECOND);
        var transport =
                HttpTransport.oneOfMany(
                        HttpTransportConfig.of(List.of(server.address()), server.clientTls())
                                .withLimits(CALL_LIMIT, CALL_LIMIT, CALL_LIMIT),
                        CALL_LIMIT);
        closing.push(transport::close);
        return new ApiClient(new WithToken(transport));
    }

    private ApiClient startTrireme() {
        var server = TestRegistry.withBootstrapRoles(InstantSource.system());
        closing.push(server::close);
        var disabled = new TreeSet<>(ControllerManagerConfig.controllerNames());
        CONTROLLERS.forEach(disabled::remove);
        var grace = Kubelets.NODE_GRACE;
        var user = User.of(User.CONTROLLER_MANAGER_NAME, User.AUTHENTICATED);
        var manager =
                ControllerManager.open(
                        ControllerManagerConfig.of("differential", "")
                                .withDisabled(disabled)
                                .withNodeLifecycle(
                                        new NodeLifecycleConfig(
                                                grace, grace, EVICTIONS_PER_SECOND)),
                        new ApiClient(new LoopbackTransport(server.handler(), user)),
                        InstantSource.system(),
                        new SplittableRandom(),
                        new MetricRegistry());
        closing.push(manager::close);
        var administrator = User.of("admin", User.MASTERS, User.AUTHENTICATED);
        return new ApiClient(new LoopbackTransport(server.handler(), administrator));
    }

    @Override
    public void close() {
        while (!closing.isEmpty()) {
            closing.pop().run();
        }
    }

    private record WithToken(ApiTransport next) implements ApiTransport {
        @Override
        public ApiResponse call(ApiCall call) throws InterruptedException {
            return next.call(call.withHeader("authorization", "Bearer " + KubeApiServer.TOKEN));
        }

        @Override
        public ApiStream stream(ApiCall call) throws InterruptedException {
            return next.stream(call.withHeader("authorization", "Bearer " + KubeApiServer.TOKEN));
        }

        @Override
        public void close() {
            next.close();
        }
    }
}
