package io.trireme.deploy.command.change;

import io.trireme.config.ConfigException;
import io.trireme.deploy.command.ClusterTarget;
import io.trireme.deploy.command.CommandGroup;
import io.trireme.deploy.command.OperationOptions;
import io.trireme.deploy.command.OperationWatch;
import io.trireme.deploy.command.ProgressDisplay;
import io.trireme.deploy.command.Prompt;
import io.trireme.deploy.command.ReportFormat;
import io.trireme.deploy.command.Retry;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.machine.install.InstalledServices;
import io.trireme.machine.install.MachineFiles;
import io.trireme.operations.OperationStatus;
import io.trireme.operations.Operations.Control;
import io.trireme.operations.OperationsClient;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Shows and controls the cluster's operation. */
@Command(
        name = "operation",
        description =
                "Shows, pauses, resumes or aborts an upgrade, a restart, a change of settings or a CA rotation.",
        subcommands = RunTasksCommand.class,
        mixinStandardHelpOptions = true)
public final class OperationCommand extends CommandGroup {
    @Mixin private ClusterTarget cluster;

    @Command(
            name = "status",
            description = "Prints the plan and the state of the current or last operation.",
            mixinStandardHelpOptions = true)
    int status(@Mixin ReportFormat output) throws IOException, InterruptedException {
        try (var json = cluster.client()) {
            var client = new OperationsClient(json);
            Optional<OperationStatus> status = Retry.call(() -> client.find(""));
            if (output.isJson()) {
                output.print(out(), Map.of("operation", status));
            } else if (status.isEmpty()) {
                out().println("No operation has run.");
            } else {
                OperationOptions.print(cluster, Retry.call(client::lastPlan), out()::println);
                out().println(
                                "Started by %s at %s."
                                        .formatted(status.get().user(), status.get().started()));
                OperationWatch.printResult(status.get(), out()::println);
            }
            out().flush();
            return 0;
        }
    }

    @Command(
            name = "watch",
            description = {
                "Shows the operation's progress until it ends.",
                "Exits with 1 unless it finishes."
            },
            mixinStandardHelpOptions = true)
    int watch(@Mixin OperationWatch watch) throws IOException, InterruptedException {
        try (var json = cluster.client()) {
            var client = new OperationsClient(json);
            OperationStatus status =
                    Retry.call(() -> client.find(""))
                            .orElseThrow(() -> new IOException("no operation has run"));
            return OperationWatch.exitCode(follow(watch, client, status));
        }
    }

    @Command(
            name = "pause",
            description = "Lets the running step end, and begins no other.",
            mixinStandardHelpOptions = true)
    int pause(
            @Option(names = "--dry-run", description = "print the plan, and change nothing")
                    boolean dryRun,
            @Mixin ProgressDisplay display)
            throws IOException, InterruptedException {
        if (dryRun) {
            return preview(Control.PAUSE, display);
        }
        try (var json = cluster.client()) {
            var client = new OperationsClient(json);
            OperationStatus status = Retry.call(() -> client.control(Control.PAUSE));
            display.result("The " + status.describe());
            display.result(
                    "No further step begins until `" + cluster.hint("operation resume") + "`.");
            display.report(Map.of("operation", status));
            return 0;
        }
    }

    @Command(
            name = "resume",
            description = "Continues a paused operation, and shows its progress.",
            mixinStandardHelpOptions = true)
    int resume(
            @Option(names = "--dry-run", description = "print the plan, and change nothing")
                    boolean dryRun,
            @Mixin OperationWatch watch)
            throws IOException, InterruptedException {
        if (dryRun) {
            return preview(Control.RESUME, watch.display());
        }
        try (var json = cluster.client()) {
            var client = new OperationsClient(json);
            return OperationWatch.exitCode(
                    follow(watch, client, Retry.call(() -> client.control(Control.RESUME))));
        }
    }

    @Command(
            name = "abort",
            description = "Undoes the steps that have begun, and shows the progress.",
            mixinStandardHelpOptions = true)
    int abort(
            @Option(
                            names = "--force",
                            description =
                                    "end the operation at once and undo nothing; machines may then differ, and a step that runs may still restart its server")
                    boolean force,
            @Option(names = "--dry-run", description = "print the plan, and change nothing")
                    boolean dryRun,
            @Mixin Prompt prompt,
            @Mixin OperationWatch watch)
            throws IOException, InterruptedException {
        Control control = force ? Control.ABANDON : Control.ABORT;
        if (dryRun) {
            return preview(control, watch.display());
        }
        if (force) {
            prompt.confirm("End the operation of " + cluster.name() + " without undoing it?");
        }
        try (var json = cluster.client()) {
            var client = new OperationsClient(json);

            OperationStatus end = follow(watch, client, Retry.call(() -> client.control(control)));
            return end.progress().phase().active() ? 1 : 0;
        }
    }

    @Command(
            name = "enable",
            description = {
                "Installs the systemd units that run this machine's steps of operations.",
                "Only a machine that was set up by hand needs this."
            },
            mixinStandardHelpOptions = true)
    int enable(
            @Option(names = "--dry-run", description = "print the plan, and change nothing")
                    boolean dryRun,
            @Mixin ProgressDisplay display)
            throws IOException, InterruptedException {
        if (cluster.isNamed() && cluster.serverFile().isEmpty()) {
            throw new ConfigException(
                    "this command changes this machine, and a local cluster does not need it");
        }
        var services = new InstalledServices(MachineFiles.SYSTEM);
        if (dryRun) {
            services.requireRunnerPossible();
            return display.dryRun(
                    "this machine",
                    List.of("install and enable the systemd units trireme-operation.*"));
        }
        services.enableRunner();
        display.result("Operations can now restart this machine's server and agent.");
        display.report(Map.of("enabled", true));
        return 0;
    }

    private int preview(Control control, ProgressDisplay display)
            throws IOException, InterruptedException {
        try (var json = cluster.client()) {
            var client = new OperationsClient(json);
            return display.dryRun(cluster.name(), Retry.call(() -> client.preview(control)));
        }
    }

    LocalCluster localCluster() throws IOException {
        return cluster.local();
    }

    private OperationStatus follow(
            OperationWatch watch, OperationsClient client, OperationStatus status)
            throws IOException, InterruptedException {
        var plan = Retry.call(client::lastPlan);
        return watch.follow(cluster, client, plan, status.id(), status.progress().index());
    }
}
