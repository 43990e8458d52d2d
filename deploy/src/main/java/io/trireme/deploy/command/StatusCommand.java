package io.trireme.deploy.command;

import io.trireme.deploy.cluster.LocalStatus;
import io.trireme.deploy.install.InstalledServices;
import io.trireme.deploy.install.LocalProblems;
import io.trireme.deploy.install.MachineFiles;
import io.trireme.deploy.status.ClusterStatus;
import io.trireme.deploy.status.LocalNodeStatus;
import io.trireme.deploy.status.RecoveryAdvice;
import io.trireme.deploy.status.StatusReader;
import io.trireme.deploy.status.StatusTable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Shows who leads what; exit code 0 if the cluster is healthy and all local nodes run, else 1. */
@Command(
        name = "status",
        description = {
            "Shows the leaders, and each server's readiness, replication lag and version.",
            "Servers respond from memory, so this works without a quorum; the output then shows",
            "how old the data is. Exits with 1 when a server is not ready or unhealthy, a",
            "leader is stalled, or a process of a local cluster's real node is down."
        },
        mixinStandardHelpOptions = true)
public final class StatusCommand implements Callable<Integer> {
    private static final Duration DEFAULT_TIMEOUT_MAX = Duration.ofMinutes(2);

    @Spec private CommandSpec spec;
    @Mixin private ClusterTarget cluster;

    @Mixin private ReportFormat output;
    @Mixin private TimeoutOption timeout;

    @Option(
            names = {"-w", "--watch"},
            description = "print again every second until interrupted")
    private boolean watch;

    @Override
    public Integer call() throws IOException, InterruptedException {
        var clock = InstantSource.system();
        var out = spec.commandLine().getOut();
        try (var reader = cluster.statusReader(timeout.orElse(defaultTimeout()))) {
            while (true) {
                ClusterStatus status = reader.readWithAvailability();
                List<String> obstacles = List.of();
                if (!cluster.isRemote() && cluster.server().isPresent()) {
                    var local = new LocalProblems(cluster.server().get());
                    status = status.withWarnings(local.warnings(clock.instant()));
                    obstacles = local.obstacles(status);
                }
                List<LocalNodeStatus> nodes =
                        !cluster.isRemote() && cluster.server().isEmpty()
                                ? LocalStatus.nodes(cluster.local())
                                : List.of();
                out.println(
                        output.isJson()
                                ? status.withWarnings(obstacles).toJson(clock.instant(), nodes)
                                : StatusTable.of(status, clock.instant(), obstacles));
                if (!output.isJson() && !nodes.isEmpty()) {
                    out.println(StatusTable.ofNodes(nodes, cluster.local().folder()));
                }
                if (!output.isJson()
                        && obstacles.isEmpty()
                        && !cluster.isRemote()
                        && cluster.serverFile().isPresent()) {
                    advise(status, cluster.serverFile().get());
                }
                out.flush();
                if (!watch) {
                    return status.isHealthy() && nodes.stream().allMatch(LocalNodeStatus::running)
                            ? 0
                            : 1;
                }
                Thread.sleep(Duration.ofSeconds(1));
            }
        }
    }

    /**
     * The first TLS connections cost this process about as much CPU as its start did, and they
     * count against the timeout. So a slow start on an overloaded machine lengthens the timeout.
     */
    private static Duration defaultTimeout() {
        long startMillis = ManagementFactory.getRuntimeMXBean().getUptime();
        return Duration.ofMillis(
                Math.clamp(
                        2 * startMillis,
                        StatusReader.TIMEOUT.toMillis(),
                        DEFAULT_TIMEOUT_MAX.toMillis()));
    }

    private void advise(ClusterStatus status, Path file) throws IOException, InterruptedException {
        Optional<String> advice =
                RecoveryAdvice.find(status, cluster.server().orElseThrow().name());
        var out = spec.commandLine().getOut();
        if (advice.isPresent() && MachineFiles.SYSTEM.isInstalledServer(file)) {
            new InstalledServices(MachineFiles.SYSTEM)
                    .findServerExit()
                    .ifPresent(
                            error ->
                                    out.println(
                                            "This machine's server has exited: " + error + "\n"));
        }
        advice.ifPresent(out::print);
    }
}
