package io.trireme.deploy.command.inspect;

import io.trireme.config.DefaultCluster;
import io.trireme.deploy.command.ClusterTarget;
import io.trireme.deploy.command.ReportFormat;
import io.trireme.deploy.command.TimeoutOption;
import io.trireme.machine.cluster.LocalStatus;
import io.trireme.machine.install.MachineFiles;
import io.trireme.operations.status.ClusterStatus;
import io.trireme.operations.status.LocalNodeStatus;
import io.trireme.operations.status.StatusReader;
import io.trireme.operations.status.StatusTable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Callable;

/** Shows the health; the exit code is 0 only if the first line says "Healthy". */
@Command(
        name = "status",
        description = {
            "Shows whether the cluster is healthy, what it survives, and its HA level.",
            "Each problem follows with a command that fixes it, and then the servers and leaders.",
            "Servers respond from memory, so this works without a quorum; the output then shows",
            "how old the data is. Exits with 0 if the first line begins with Healthy, and else with 1."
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

        try (var reader = cluster.statusReader(timeout.orElse(defaultTimeout()))) {
            while (true) {
                ClusterStatus status = reader.readWithVerdict();
                List<LocalNodeStatus> nodes =
                        !cluster.isRemote() && cluster.server().isEmpty()
                                ? LocalStatus.nodes(cluster.local())
                                : List.of();
                StatusFindings findings = findings(status);
                print(findings, nodes);
                if (!watch) {
                    return findings.diagnosis().isHealthy() ? 0 : 1;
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

    private void print(StatusFindings findings, List<LocalNodeStatus> nodes) {
        Instant now = InstantSource.system().instant();
        var out = spec.commandLine().getOut();
        if (output.isJson()) {
            out.println(
                    findings.diagnosis()
                            .toJson(now, nodes)
                            .put("recoveryAdvice", findings.advice().orElse(null))
                            .toPrettyString());
        } else {
            out.println(StatusTable.of(findings.diagnosis(), findings.advice().orElse(""), now));
            if (!nodes.isEmpty()) {
                out.println(StatusTable.ofNodes(nodes));
            }
            List<String> runbooks = findings.diagnosis().runbooks(DefaultCluster.home());
            if (!runbooks.isEmpty()) {
                out.println("Runbooks:\n" + String.join("\n", runbooks).indent(4));
            }
        }
        out.flush();
    }

    private StatusFindings findings(ClusterStatus status) throws IOException, InterruptedException {
        if (cluster.isRemote()) {
            return StatusFindings.ofRemote(status, cluster::hint);
        }
        var server = cluster.server();
        if (server.isEmpty()) {
            return StatusFindings.ofLocal(status, cluster.local());
        }
        boolean installed =
                MachineFiles.SYSTEM.isInstalledServer(cluster.serverFile().orElseThrow());
        return StatusFindings.onServer(status, server.get(), installed, cluster::hint);
    }
}
