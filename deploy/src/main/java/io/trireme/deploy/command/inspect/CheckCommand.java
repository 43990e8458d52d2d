package io.trireme.deploy.command.inspect;

import io.trireme.config.ConfigException;
import io.trireme.config.admin.Endpoint;
import io.trireme.config.admin.ServerDiscovery;
import io.trireme.deploy.command.ClusterTarget;
import io.trireme.deploy.command.MachineRun;
import io.trireme.deploy.command.ReportFormat;
import io.trireme.deploy.command.TimeoutOption;
import io.trireme.machine.install.Machine;
import io.trireme.machine.install.MachineCheck;
import io.trireme.node.agent.AgentConfigException;
import io.trireme.operations.check.CheckReport;
import io.trireme.operations.check.ClusterCheck;
import io.trireme.operations.check.StorageEngine;
import io.trireme.operations.check.StorageReport;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Tests the cluster's nodes with real pods. */
@Command(
        name = "check",
        description = {
            "Tests every node with real pods, and names the likely cause of each failure.",
            "Tries the pod network, Services, DNS, the API, servers' calls to pods, logs, exec, volumes and memory limits. Exits with 1 if a check fails."
        },
        mixinStandardHelpOptions = true)
public final class CheckCommand implements Callable<Integer> {
    private static final Duration TIMEOUT_MIN = Duration.ofSeconds(30);
    private static final Duration TIMEOUT_MAX = Duration.ofMinutes(30);

    private static final Duration STORAGE_TIMEOUT = Duration.ofMinutes(5);

    @Spec private CommandSpec spec;
    @Mixin private ClusterTarget cluster;
    @Mixin private ReportFormat format;

    @Option(
            names = "--node",
            paramLabel = "NAME",
            description = "check only this node; can be repeated")
    private List<String> nodes = new ArrayList<>();

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = TimeoutOption.Converter.class,
            description =
                    "how long the checks of a node may take, from 30s to 30m (default: 1m, and 5m with --storage)")
    private Optional<Duration> limit = Optional.empty();

    @Option(
            names = "--storage",
            paramLabel = "CLASS",
            description =
                    "instead, move a new volume of this StorageClass between nodes, and say which proof a failover would use")
    private Optional<String> storageClass = Optional.empty();

    @Option(
            names = "--storage-engine",
            paramLabel = "ENGINE",
            description =
                    "instead, name what each host lacks for rook or longhorn; uses privileged pods")
    private Optional<StorageEngine> engine = Optional.empty();

    @Override
    public Integer call() throws IOException, InterruptedException {
        Duration timeout =
                limit.orElse(
                        storageClass.isPresent() ? STORAGE_TIMEOUT : ClusterCheck.TIMEOUT_DEFAULT);
        if (timeout.compareTo(TIMEOUT_MIN) < 0 || timeout.compareTo(TIMEOUT_MAX) > 0) {
            throw new ParameterException(spec.commandLine(), "--timeout must be from 30s to 30m");
        }
        var check = new ClusterCheck(timeout, new SecureRandom(), this::progress);
        if (storageClass.isPresent() || engine.isPresent()) {
            return checkStorage(check);
        }
        CheckReport report =
                nodes.isEmpty() && cluster.isWorker()
                        ? checkWorker(check, timeout)
                        : check.asAdmin(endpoint(), servers(), nodes);
        format.print(spec.commandLine().getOut(), report, report.text() + "\n");
        return report.passed() ? 0 : 1;
    }

    private int checkStorage(ClusterCheck check) throws IOException, InterruptedException {
        if (storageClass.isPresent() && engine.isPresent()) {
            throw new ParameterException(
                    spec.commandLine(), "--storage cannot be combined with --storage-engine");
        }
        StorageReport report =
                storageClass.isPresent()
                        ? check.ofStorageClass(endpoint(), nodes, storageClass.get())
                        : check.ofStorageHosts(endpoint(), nodes, engine.orElseThrow());
        format.print(spec.commandLine().getOut(), report, report.text() + "\n");
        return report.passed() ? 0 : 1;
    }

    private Endpoint endpoint() throws IOException, InterruptedException {
        if (cluster.isRemote()) {
            cluster.announce();
            // The current context may be any Kubernetes cluster. This fails unless it is Trireme's.
            try (var client = cluster.client()) {
                var _ = client.servers();
            }
        }
        return cluster.endpoint();
    }

    /** A kubeconfig's address may be the only one in reach. */
    private List<Endpoint> servers() throws IOException, InterruptedException {
        if (cluster.isRemote()) {
            return List.of(cluster.endpoint());
        }
        try (var client = cluster.client()) {
            return client.servers().stream().map(ServerDiscovery.Server::endpoint).toList();
        }
    }

    private CheckReport checkWorker(ClusterCheck check, Duration timeout)
            throws IOException, InterruptedException {
        try (var machine =
                Machine.open(
                        MachineRun::parseAgent, this::progress, timeout, InstantSource.system())) {
            return new MachineCheck(machine, check).run();
        } catch (AgentConfigException e) {
            throw new ConfigException(e.getMessage(), e);
        }
    }

    private void progress(String line) {
        spec.commandLine().getErr().println(line);
        spec.commandLine().getErr().flush();
    }
}
