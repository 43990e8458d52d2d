package io.trireme.node.kubelet.probe;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.GRPCAction;
import io.fabric8.kubernetes.api.model.LifecycleHandler;
import io.fabric8.kubernetes.api.model.Probe;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.cri.CriException;
import io.trireme.node.kubelet.cgroup.PodCgroups;
import io.trireme.node.kubelet.cgroup.PodPauses;
import io.trireme.node.kubelet.env.ContainerConfigException;
import io.trireme.node.kubelet.env.VariableExpansion;
import io.trireme.node.kubelet.pod.PodPlan;
import io.trireme.node.kubelet.probe.v1.GrpcHealth;
import io.trireme.node.kubelet.probe.v1.HealthGrpc;
import io.trireme.serving.client.HttpConnection;
import io.trireme.serving.client.UpstreamException;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;

/** The actions of probes and hooks. Each blocks for at most its timeout. */
public final class Checks {
    static final int OUTPUT_BYTES_MAX = 10 * 1024;

    private final ContainerRuntime runtime;
    private final EventLoopGroup eventLoops;
    private final HttpProbe http;
    private final ProbeMetrics metrics = new ProbeMetrics();

    private final PodPauses pauses = new PodPauses(PodCgroups.MOUNT);

    public Checks(ContainerRuntime runtime, EventLoopGroup eventLoops) {
        this.runtime = runtime;
        this.eventLoops = eventLoops;
        this.http = new HttpProbe(eventLoops);
    }

    public ProbeMetrics metrics() {
        return metrics;
    }

    /** The pauses for which no probe fails. */
    public PodPauses pauses() {
        return pauses;
    }

    CheckResult probe(Probe probe, CheckTarget target) throws InterruptedException {
        var timeout =
                Duration.ofSeconds(Math.max(1, requireNonNullElse(probe.getTimeoutSeconds(), 1)));
        try {
            if (probe.getExec() != null) {
                return exec(
                        target,
                        expandLiterals(probe.getExec().getCommand(), target.spec()),
                        timeout);
            }
            if (probe.getHttpGet() != null) {
                return resultOf(http.send(probe.getHttpGet(), target, "kube-probe/1.36", timeout));
            }
            if (probe.getTcpSocket() != null) {
                var action = probe.getTcpSocket();
                return connect(
                        target.host(action.getHost()), target.port(action.getPort()), timeout);
            }
            return grpc(probe.getGrpc(), target, timeout);
        } catch (IOException e) {
            return CheckResult.failure(e.getMessage());
        } catch (IllegalArgumentException | ContainerConfigException e) {
            return new CheckResult(CheckResult.Outcome.UNKNOWN, e.getMessage());
        }
    }

    private static CheckResult resultOf(HttpProbe.Response response) {
        return switch (response.status() / 100) {
            case 2 -> CheckResult.SUCCESS;
            case 3 ->
                    new CheckResult(
                            CheckResult.Outcome.SUCCESS,
                            "Probe terminated redirects, Response body: " + response.body());
            default ->
                    CheckResult.failure("HTTP probe failed with statuscode: " + response.status());
        };
    }

    /** Runs a postStart or preStop hook. As in Kubernetes, any HTTP response is a success. */
    public CheckResult hook(LifecycleHandler hook, CheckTarget target, Duration timeout)
            throws InterruptedException {
        try {
            if (hook.getExec() != null) {
                return exec(target, hook.getExec().getCommand(), timeout);
            }
            if (hook.getHttpGet() != null) {
                var _ = http.send(hook.getHttpGet(), target, "kube-lifecycle/1.36", timeout);
                return CheckResult.SUCCESS;
            }
            if (hook.getSleep() != null) {
                Thread.sleep(
                        Collections.min(
                                List.of(PodPlan.seconds(hook.getSleep().getSeconds()), timeout)));
                return CheckResult.SUCCESS;
            }
            return CheckResult.failure("a hook cannot be a tcpSocket");
        } catch (IOException | IllegalArgumentException e) {
            return CheckResult.failure(e.getMessage());
        }
    }

    private CheckResult exec(CheckTarget target, List<String> command, Duration timeout)
            throws InterruptedException {
        var wholeSeconds = Duration.ofSeconds(Math.max(1, Math.ceilDiv(timeout.toMillis(), 1000)));
        try {
            var response = runtime.execSync(target.containerId(), command, wholeSeconds);
            var output = response.getStdout().concat(response.getStderr());
            return response.getExitCode() == 0
                    ? CheckResult.SUCCESS
                    : CheckResult.failure(
                            output.substring(0, Math.min(output.size(), OUTPUT_BYTES_MAX))
                                    .toStringUtf8());
        } catch (CriException e) {
            // Only the runtime's own verdict is a timeout. A hanging runtime must not kill pods.
            if (e.kind() == CriException.Kind.DEADLINE_EXCEEDED
                    && e.description().contains("timeout")) {
                return CheckResult.failure(
                        "command timed out: \"%s\" timed out after %ds"
                                .formatted(String.join(" ", command), wholeSeconds.toSeconds()));
            }
            return new CheckResult(CheckResult.Outcome.UNKNOWN, e.getMessage());
        }
    }

    /** A probe's command can use the variables that have a literal value. */
    private static List<String> expandLiterals(List<String> command, Container container) {
        var variables = new HashMap<String, String>();
        container
                .getEnv()
                .forEach(env ->
                        variables.put(env.getName(), requireNonNullElse(env.getValue(), "")));
        return VariableExpansion.expandAll(command, variables);
    }

    private static CheckResult connect(String host, int port, Duration timeout)
            throws InterruptedException {
        try (var connection = new HttpConnection(0, timeout, () -> {})) {
            connection.connect(new InetSocketAddress(host, port), Optional.empty());
            return CheckResult.SUCCESS;
        } catch (IOException | UpstreamException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException("probe canceled");
            }
            return CheckResult.failure(e.getMessage());
        }
    }

    private CheckResult grpc(GRPCAction action, CheckTarget target, Duration timeout)
            throws InterruptedException {
        var channel =
                NettyChannelBuilder.forAddress(
                                new InetSocketAddress(target.host(""), action.getPort()))
                        .eventLoopGroup(eventLoops)
                        .channelType(NioSocketChannel.class)
                        .usePlaintext()
                        .userAgent("kube-probe/1.36")
                        .directExecutor()
                        .build();
        try {
            var request =
                    GrpcHealth.HealthCheckRequest.newBuilder()
                            .setService(requireNonNullElse(action.getService(), ""));
            var status =
                    HealthGrpc.newBlockingStub(channel)
                            .withDeadlineAfter(timeout)
                            .check(request.build())
                            .getStatus();
            return status == GrpcHealth.HealthCheckResponse.ServingStatus.SERVING
                    ? CheckResult.SUCCESS
                    : CheckResult.failure(
                            "service unhealthy (responded with \"" + status.name() + "\")");
        } catch (StatusRuntimeException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException("probe canceled");
            }
            return CheckResult.failure("error: health rpc probe failed: " + e.getMessage());
        } finally {
            channel.shutdownNow();
        }
    }
}
