package io.trireme.deploy.command.setup;

import io.trireme.common.text.TextFiles;
import io.trireme.config.ConfigException;
import io.trireme.config.HostPort;
import io.trireme.deploy.command.Addresses;
import io.trireme.deploy.command.MachineRun;
import io.trireme.machine.install.Join;
import io.trireme.machine.install.Machine;
import io.trireme.machine.install.MachineSpec;
import io.trireme.machine.install.PreparedSecrets;
import io.trireme.machine.install.Unattended;
import io.trireme.operations.check.CheckReport;
import io.trireme.operations.join.JoinToken;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Joins this machine to a cluster. */
@Command(
        name = "join",
        description = {
            "Joins this machine to a cluster as a server and node, or as a worker.",
            "Needs root and containerd. It can be run again, and leaves nothing behind if it fails.",
            "Exits with 4 if the machine is installed, but its node fails the final check."
        },
        sortOptions = false,
        abbreviateSynopsis = true,
        mixinStandardHelpOptions = true)
public final class JoinCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;

    @Parameters(
            arity = "0..1",
            paramLabel = "ADDRESS",
            description = "a server of the cluster, HOST[:PORT]; the default port is 6443")
    private String address;

    @Option(
            names = "--token",
            paramLabel = "TOKEN",
            description =
                    "from `trireme init` or `trireme token create`; other users can see it in the process list")
    private String token;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "a file with the token, in place of --token")
    private Path tokenFile;

    @Option(names = "--worker", description = "join as a worker: a node that is not a server")
    private boolean agentOnly;

    @Option(names = "--dry-run", description = "print the plan, and change nothing")
    private boolean dryRun;

    @Mixin private OptionsFile file;
    @Mixin private MachineOptions options;
    @Mixin private MachineRun run;

    private record Report(
            boolean dryRun,
            String name,
            String address,
            boolean server,
            boolean node,
            Optional<CheckReport> check) {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        file.apply();
        if ((address == null) == options.servers().isEmpty()) {
            throw new ParameterException(
                    spec.commandLine(), "pass either a server's ADDRESS or --server-addresses");
        }
        Optional<HostPort> server = Optional.ofNullable(address).map(Addresses::parseAddress);
        Optional<PreparedSecrets> secrets = options.readSecrets();
        if (secrets.isPresent()) {
            if (agentOnly || token != null || tokenFile != null) {
                throw new ConfigException(
                        "--secrets-file is for a server, in place of a token; give a worker only worker.token, as --token-file");
            }
            return run.run(machine -> join(machine, secrets.get()));
        }
        if ((token == null) == (tokenFile == null)) {
            throw new ConfigException("pass either --token or --token-file");
        }
        var parsed = JoinToken.parse(token == null ? readToken(tokenFile) : token);
        return run.run(machine -> join(machine, server, parsed));
    }

    private Report join(Machine machine, Optional<HostPort> server, JoinToken parsed)
            throws IOException, InterruptedException {
        MachineSpec own = options.spec(!agentOnly);
        HostPort through =
                server.isPresent()
                        ? server.get()
                        : new Unattended(machine, own, options.servers()).awaitServer(parsed);
        var join = new Join(machine, own, through, parsed, options.hasAddress());
        if (server.isEmpty()) {
            join = join.unattended();
        }
        if (dryRun) {
            run.result(join.plan());
        } else {
            join.run();
        }
        return finish(machine, own);
    }

    private Report join(Machine machine, PreparedSecrets secrets)
            throws IOException, InterruptedException {
        MachineSpec own = options.spec(true);
        var unattended = new Unattended(machine, own, options.servers());
        if (dryRun) {
            run.result(unattended.plan(secrets, false));
        } else {
            unattended.join(secrets);
        }
        return finish(machine, own);
    }

    private Report finish(Machine machine, MachineSpec own) throws InterruptedException {
        if (dryRun) {
            run.result("Nothing was changed (--dry-run).");
        }
        return new Report(
                dryRun,
                own.name(),
                own.address(),
                own.server(),
                own.agent(),
                dryRun ? Optional.empty() : run.checkNode(machine));
    }

    static String readToken(Path file) throws IOException {
        try {
            return TextFiles.read(file);
        } catch (NoSuchFileException e) {
            throw new ConfigException("the token file " + file + " does not exist", e);
        }
    }
}
