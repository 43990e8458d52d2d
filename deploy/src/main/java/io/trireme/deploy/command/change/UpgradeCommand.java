package io.trireme.deploy.command.change;

import io.trireme.config.ConfigException;
import io.trireme.config.ServerConfig;
import io.trireme.deploy.command.ClusterTarget;
import io.trireme.deploy.command.CommandGroup;
import io.trireme.deploy.command.ProgressDisplay;
import io.trireme.deploy.command.Prompt;
import io.trireme.deploy.command.ReportFormat;
import io.trireme.deploy.command.TimeoutOption;
import io.trireme.operations.status.ClusterStatus;
import io.trireme.operations.status.ServerStatus;
import io.trireme.operations.status.UpgradeCheck;
import io.trireme.operations.upgrade.Build;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The steps of a rolling upgrade. */
@Command(
        name = "upgrade",
        description = {
            "Upgrades the cluster, or checks and finishes an upgrade by hand.",
            "Each server can be rolled back until the cluster version is raised."
        },
        subcommands = UpgradeApplyCommand.class,
        mixinStandardHelpOptions = true)
public final class UpgradeCommand extends CommandGroup {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Mixin private ClusterTarget cluster;

    ClusterTarget cluster() {
        return cluster;
    }

    @Command(name = "describe-build", hidden = true, description = "Prints build.properties.")
    void describeBuild(@Parameters(paramLabel = "ID", defaultValue = "") String id) {
        out().print(Build.own(id).properties());
        out().flush();
    }

    @Command(
            name = "check",
            description = {
                "Says whether it is safe to stop a server now.",
                "It is if the other healthy servers form a quorum and have loaded their informers, and",
                "no operation, membership change or snapshot transfer is in progress. Exits with 1 if",
                "it is not, or if that is unknown."
            },
            mixinStandardHelpOptions = true)
    int check(
            @Parameters(
                            paramLabel = "NAME",
                            arity = "0..1",
                            description = "the server (default: the one of --config)")
                    String name,
            @Mixin ReportFormat output,
            @Mixin TimeoutOption timeout)
            throws IOException, InterruptedException {
        Optional<String> own =
                cluster.isRemote() ? Optional.empty() : cluster.server().map(ServerConfig::name);
        String server =
                Optional.ofNullable(name)
                        .or(() -> own)
                        .orElseThrow(() ->
                                new ConfigException(
                                        "name the server to check; `trireme status` lists them"));
        UpgradeCheck check;
        try (var reader = cluster.statusReader(timeout.orElse(TIMEOUT))) {
            check = UpgradeCheck.of(server, reader.readWithVerdict());
        }
        var notes = new ArrayList<>(check.notes());
        try (var client = cluster.client(timeout.orElse(TIMEOUT))) {
            notes.addAll(AddonOptions.unfinishedHooks(client));
        }
        if (output.isJson()) {
            record Report(String server, boolean safe, List<String> problems, List<String> notes) {}
            output.print(out(), new Report(server, check.safe(), check.problems(), notes));
        } else {
            out().println(
                            (check.safe() ? "It is safe to stop %s." : "Do not stop %s now:")
                                    .formatted(server));
            check.problems().forEach(problem -> out().println("  " + problem));
            notes.forEach(note -> out().println("Note: " + note + "."));
        }
        out().flush();
        return check.safe() ? 0 : 1;
    }

    @Command(
            name = "finish",
            description = {
                "Raises the cluster version now, if every member supports it.",
                "Afterwards no server can be rolled back."
            },
            mixinStandardHelpOptions = true)
    int finish(
            @Option(names = "--dry-run", description = "print the plan, and change nothing")
                    boolean dryRun,
            @Mixin Prompt prompt,
            @Mixin ProgressDisplay display,
            @Mixin TimeoutOption timeout)
            throws IOException, InterruptedException {
        if (!dryRun) {
            prompt.confirm(
                    "Finish the upgrade of "
                            + cluster.name()
                            + "? No server can be rolled back afterwards.");
        }
        try (var reader = cluster.statusReader(timeout.orElse(TIMEOUT))) {
            ServerStatus leader = upgradedLeader(reader.read());
            if (dryRun) {
                return display.dryRun(
                        cluster.name(),
                        leader.versions().stream()
                                .filter(now -> now.cluster() < now.server())
                                .map(now ->
                                        "raise the cluster version to "
                                                + now.server()
                                                + " (cannot be undone)")
                                .toList());
            }
            int version = reader.finishUpgrade(leader);
            display.report(
                    Map.of("clusterVersion", version), "The cluster version is " + version + ".\n");
            return 0;
        }
    }

    /** A leader that is not upgraded yet would report its own version as reached. */
    private static ServerStatus upgradedLeader(ClusterStatus status) throws IOException {
        List<String> old = status.outdated();
        if (!old.isEmpty()) {
            throw new IOException("upgrade these servers first: " + String.join(", ", old));
        }
        return status.raftLeader()
                .orElseThrow(() -> new IOException("no Raft leader responded; see trireme status"));
    }
}
