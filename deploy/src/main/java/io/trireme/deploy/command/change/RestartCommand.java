package io.trireme.deploy.command.change;

import io.trireme.config.ConfigException;
import io.trireme.deploy.command.ClusterTarget;
import io.trireme.deploy.command.DrainOptions;
import io.trireme.deploy.command.OperationOptions;
import io.trireme.operations.restart.DrainLoss;
import io.trireme.operations.restart.RestartKind;
import io.trireme.operations.restart.RestartKind.Scope;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;

/** Starts a rolling restart or reboot. */
@Command(
        name = "restart",
        description = {
            "Restarts servers and then agents, each once the last one is healthy.",
            "It stops a server only while the others form a quorum. Pods keep running."
        },
        mixinStandardHelpOptions = true)
public final class RestartCommand implements Callable<Integer> {
    @Mixin private ClusterTarget cluster;
    @Mixin private OperationOptions operation;

    enum Part {
        servers,
        agents
    }

    @Option(
            names = "--only",
            paramLabel = "PART",
            description =
                    "servers or agents; with --reboot, agents means the workers (default: both)")
    private Part only;

    @Option(
            names = "--reboot",
            description = "drain and reboot one machine at a time, within the disruption budgets")
    private boolean reboot;

    @Mixin private DrainOptions drain;

    @Parameters(paramLabel = "NAME", description = "the machines (default: all)")
    private List<String> names = List.of();

    @Override
    public Integer call() throws IOException, InterruptedException {
        // An unset shell variable must not select all machines.
        if (names.stream().anyMatch(name -> name.replace(",", "").isBlank())) {
            throw new ConfigException("a machine's name is empty");
        }
        Set<DrainLoss> accepted = drain.accepted();
        if (!reboot && !accepted.isEmpty()) {
            throw new ConfigException(
                    "--delete-unmanaged-pods and --delete-emptydir-data need --reboot");
        }
        Scope scope =
                switch (only) {
                    case servers -> Scope.SERVERS;
                    case agents -> Scope.AGENTS;
                    case null -> Scope.ALL;
                };
        return operation.run(
                cluster, RestartKind.NAME, RestartKind.parameters(scope, reboot, names, accepted));
    }
}
