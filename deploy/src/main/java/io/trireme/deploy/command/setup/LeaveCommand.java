package io.trireme.deploy.command.setup;

import io.trireme.deploy.command.DrainOptions;
import io.trireme.deploy.command.MachineRun;
import io.trireme.deploy.command.Prompt;
import io.trireme.machine.install.Leave;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;

/** Takes this machine out of its cluster. */
@Command(
        name = "leave",
        description = {
            "Takes this machine out of its cluster, and undoes `init` or `join`.",
            "Drains and deletes its node, removes its member if the others keep a quorum, stops the services, and deletes pods, network rules, keys and data. Backups stay, without their recovery key, unless another server has its own. Data and keys that may be the last copy are set aside."
        },
        sortOptions = false,
        mixinStandardHelpOptions = true)
public final class LeaveCommand implements Callable<Integer> {
    @Option(names = "--dry-run", description = "print what would be done, and exit")
    private boolean dryRun;

    @Option(
            names = "--delete-cluster",
            description = "required on the last server, whose data and keys are then set aside")
    private boolean deleteCluster;

    @Option(
            names = "--force",
            description =
                    "clean this machine without contacting the cluster, which keeps its node and member; data and keys are set aside")
    private boolean force;

    @Mixin private DrainOptions drain;
    @Mixin private MachineRun run;
    @Mixin private Prompt prompt;

    private record Report(boolean dryRun, List<String> steps) {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        var options = new Leave.Options(dryRun, force, deleteCluster, drain.accepted());
        return run.run(
                machine -> new Report(dryRun, new Leave(machine, options).run(prompt::confirm)));
    }
}
