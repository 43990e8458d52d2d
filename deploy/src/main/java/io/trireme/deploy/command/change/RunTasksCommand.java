package io.trireme.deploy.command.change;

import io.trireme.deploy.command.MachineRun;
import io.trireme.machine.host.Host;
import io.trireme.machine.host.HostExtension;
import io.trireme.machine.host.Runner;
import io.trireme.machine.host.rotation.KubeconfigRenewal;
import io.trireme.machine.host.settings.SettingsRestart;
import io.trireme.machine.host.upgrade.UpgradeExtension;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/** Runs a machine's tasks. Its server, its agent or systemd starts this command. */
@Command(name = "run-tasks", hidden = true, description = "Runs this machine's tasks.")
final class RunTasksCommand implements Callable<Integer> {
    @ParentCommand private OperationCommand parent;

    @Option(names = "--machine", description = "a server or real node of the local cluster")
    private String machine;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Runner runner =
                machine == null
                        ? Runner.ofThisMachine(MachineRun::parseAgent)
                        : Runner.of(parent.localCluster(), machine);
        runner.run(extensions(runner.host()));
        return 0;
    }

    private static List<HostExtension> extensions(Host host) {
        var extensions = new ArrayList<HostExtension>();
        extensions.add(new SettingsRestart(host));
        extensions.add(new KubeconfigRenewal(host));
        extensions.add(new UpgradeExtension(host));
        return extensions;
    }
}
