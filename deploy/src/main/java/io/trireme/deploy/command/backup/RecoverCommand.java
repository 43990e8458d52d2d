package io.trireme.deploy.command.backup;

import io.trireme.config.ConfigException;
import io.trireme.deploy.command.Addresses;
import io.trireme.deploy.command.MachineRun;
import io.trireme.deploy.command.Prompt;
import io.trireme.machine.install.Machine;
import io.trireme.machine.install.MachineFiles;
import io.trireme.machine.install.Recover;
import io.trireme.machine.install.RejoinCommands;
import io.trireme.store.ratis.files.DataFolderException;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Recovers a cluster from a lost quorum, on one surviving server. */
@Command(
        name = "recover",
        description = {
            "Makes this server a cluster of one after the quorum was lost for good, and prints the `trireme join` commands for the others.",
            "It keeps its keys, its pods and a copy of the old data. It changes nothing while a quorum or a server with newer data responds, or if the off-site archive is newer. After an interruption, run it again."
        },
        sortOptions = false,
        mixinStandardHelpOptions = true)
public final class RecoverCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;

    @Option(
            names = "--address",
            paramLabel = "ADDRESS",
            description = "this machine's new address, if all servers have moved")
    private Optional<String> address = Optional.empty();

    @Option(
            names = "--virtual-ip",
            paramLabel = "IP",
            description = "a new api-virtual-ip, or none, if the old one is in another subnet")
    private Optional<String> virtualIp = Optional.empty();

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description =
                    "the server's configuration; stop a server that you set up by hand first (default: ${DEFAULT-VALUE})")
    private Path file = MachineFiles.SYSTEM.serverConfig();

    @Option(
            names = "--allow-loss",
            description =
                    "recover even if the off-site archive is newer than this server, or cannot be read")
    private boolean allowLoss;

    @Option(
            names = "--dry-run",
            description = "print the plan and what may be lost, and change nothing")
    private boolean dryRun;

    @Mixin private Prompt prompt;

    @Mixin private MachineRun run;

    private record Report(
            boolean dryRun,
            List<String> formerServers,
            Optional<String> oldData,
            Optional<RejoinCommands> join) {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (Files.notExists(file)) {
            throw new ConfigException(
                    file
                            + " does not exist; run this on a surviving server, or name its file with --config. For a cluster of `trireme up`, use `trireme store recover`");
        }
        try {
            if (MachineFiles.SYSTEM.isInstalledServer(file)) {
                return run.run(machine -> recover(Optional.of(machine)));
            }
            run.print(recover(Optional.empty()));
            return 0;
        } catch (DataFolderException e) {
            spec.commandLine()
                    .getErr()
                    .println("trireme: " + e.getMessage() + "; nothing was changed");
            return RestoreOptions.EXIT_DAMAGED;
        }
    }

    private Report recover(Optional<Machine> machine) throws IOException, InterruptedException {
        var recover =
                new Recover(
                        file,
                        new Recover.Options(
                                address.map(Addresses::parseHost), virtualIp, allowLoss),
                        run::result,
                        InstantSource.system());
        Recover.Plan plan = recover.plan();
        if (dryRun) {
            run.result("\nNothing was changed (--dry-run).");
            return new Report(true, plan.others(), Optional.empty(), Optional.empty());
        }
        prompt.require("Recover the cluster of " + file + " on this server?");
        Optional<RejoinCommands> join = Optional.empty();
        if (machine.isPresent()) {
            join = Optional.of(recover.run(plan, machine.get()));
            run.result(join.get().describe());
        } else {
            recover.runStopped(plan);
            run.result(
                    "Start the server now. Give each further server an empty data-dir, `join: true` and `cluster-id: %s`, and add it with `trireme store member add`."
                            .formatted(plan.store().recovered().clusterId()));
        }
        return new Report(false, plan.others(), Optional.of(plan.store().kept().toString()), join);
    }
}
