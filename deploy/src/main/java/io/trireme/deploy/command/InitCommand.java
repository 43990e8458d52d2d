package io.trireme.deploy.command;

import io.trireme.deploy.install.Init;
import io.trireme.deploy.install.MachineFiles;
import io.trireme.deploy.install.MachineSpec;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Creates a cluster on this machine. */
@Command(
        name = "init",
        description = {
            "Creates a cluster with this machine as its first server and node, and prints the `trireme join` commands for the others.",
            "Needs root and containerd. It can be run again, and leaves nothing behind if it fails."
        },
        sortOptions = false,
        abbreviateSynopsis = true,
        mixinStandardHelpOptions = true)
public final class InitCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;
    @Mixin private MachineOptions options;

    @Option(
            names = "--ttl",
            paramLabel = "DURATION",
            description =
                    "the printed tokens' lifetime; 0 for no expiry (default: ${DEFAULT-VALUE})")
    private String ttl = "24h";

    @Mixin private MachineRun run;

    private record Report(
            String name, String address, String kubeconfig, String joinServer, String joinWorker) {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        Optional<Duration> lifetime = Lifetime.parse(spec, ttl);
        return run.run(
                machine -> {
                    MachineSpec own = options.spec(true);
                    Init.JoinCommands join = new Init(machine, own).run(lifetime);
                    String kubeconfig = MachineFiles.SYSTEM.adminKubeconfig().toString();
                    run.say(
                            """

                    To use the cluster:
                      export KUBECONFIG=%s

                    To add a server, run this on it as root. Three servers survive the loss of one.
                      %s

                    To add a worker:
                      %s

                    The tokens %s. Keep them secret: the first gives control of the cluster."""
                                    .formatted(
                                            kubeconfig,
                                            join.server(),
                                            join.worker(),
                                            lifetime.isPresent()
                                                    ? "expire in " + ttl
                                                    : "do not expire"));
                    return new Report(
                            own.name(), own.address(), kubeconfig, join.server(), join.worker());
                });
    }
}
