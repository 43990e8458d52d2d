package io.trireme.deploy.command.local;

import io.trireme.config.ConfigException;
import io.trireme.config.admin.RejectedException;
import io.trireme.deploy.command.ClusterOptions;
import io.trireme.machine.cluster.ClusterProcesses;
import io.trireme.machine.cluster.LocalCluster;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** Shows the logs of the cluster's processes; {@code tail} does the reading. */
@Command(
        name = "logs",
        description = "Shows the logs of the cluster's processes.",
        mixinStandardHelpOptions = true)
public final class LogsCommand implements Callable<Integer> {
    @Mixin private ClusterOptions options;

    @Parameters(
            paramLabel = "PROCESS",
            description =
                    "server-1, balancer, hollow-nodes, node-1-agent, node-1-containerd, node-1 (both), …; all of them when none is named")
    private List<String> names = List.of();

    @Option(
            names = {"-f", "--follow"},
            description = "keep printing new lines")
    private boolean follow;

    @Option(
            names = "--tail",
            paramLabel = "N",
            description = "the number of lines per process (default: ${DEFAULT-VALUE})")
    private int lines = 100;

    @Override
    public Integer call() throws IOException, InterruptedException {
        var cluster = options.local();
        var command = new ArrayList<>(List.of("tail", "-n", String.valueOf(lines)));
        if (follow) {
            command.add("-F");
        }
        for (String name : selected(cluster)) {
            boolean runner =
                    cluster.processes().machines().stream()
                            .map(ClusterProcesses::runnerOf)
                            .anyMatch(name::equals);
            if (!runner && !cluster.processes().names().contains(name)) {
                throw new ConfigException(
                        "no process \"" + name + "\"; there are " + cluster.processes().names());
            }
            for (Path file :
                    List.of(
                            cluster.processes().outputFile(name),
                            cluster.processes().logFile(name))) {
                if (Files.exists(file) && Files.size(file) > 0) {
                    command.add(file.toString());
                }
            }
        }
        if (command.size() == (follow ? 4 : 3)) {
            throw new RejectedException("nothing was logged yet");
        }
        return new ProcessBuilder(command).inheritIO().start().waitFor();
    }

    private List<String> selected(LocalCluster cluster) {
        if (names.isEmpty()) {
            return cluster.processes().names();
        }
        var layout = cluster.layout();
        return names.stream()
                .flatMap(name ->
                        layout.hasRealNodes() && layout.nodes().contains(name)
                                ? ClusterProcesses.namesOf(name).stream()
                                : Stream.of(name))
                .distinct()
                .toList();
    }
}
