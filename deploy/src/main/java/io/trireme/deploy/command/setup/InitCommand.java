package io.trireme.deploy.command.setup;

import io.trireme.config.ArchiveUrl;
import io.trireme.config.ConfigException;
import io.trireme.deploy.command.Lifetime;
import io.trireme.deploy.command.MachineRun;
import io.trireme.deploy.command.Prompt;
import io.trireme.deploy.command.backup.RestoreSource;
import io.trireme.machine.install.ExpectedNodes;
import io.trireme.machine.install.HaPreset;
import io.trireme.machine.install.Init;
import io.trireme.machine.install.Machine;
import io.trireme.machine.install.MachineFiles;
import io.trireme.machine.install.MachineSpec;
import io.trireme.machine.install.PreparedSecrets;
import io.trireme.machine.install.Restore;
import io.trireme.machine.install.Unattended;
import io.trireme.operations.check.CheckReport;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Creates a cluster on this machine. */
@Command(
        name = "init",
        description = {
            "Creates a cluster with this machine as its first server and node, and prints the `trireme join` commands for the others.",
            "With --secrets-file, run it on every server: the first creates the cluster if all are empty, and otherwise each joins.",
            "Needs root and containerd. It can be run again, and leaves nothing behind if it fails, except a restored or prepared cluster that is already serving.",
            "Exits with 4 if the machine is installed, but its node fails the final check."
        },
        sortOptions = false,
        abbreviateSynopsis = true,
        mixinStandardHelpOptions = true)
public final class InitCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;

    @Option(
            names = "--ha",
            description =
                    "set all that the highest HA level needs, and print what that costs; needs --virtual-ip, or a load balancer's name in --tls-san")
    private boolean ha;

    @Option(
            names = "--expected-nodes",
            paramLabel = "N",
            description =
                    "widen the pod range for this many nodes, with a reserve (default: a range for 256)")
    private Optional<Integer> expectedNodes = Optional.empty();

    @Option(names = "--dry-run", description = "print what would be done, and exit")
    private boolean dryRun;

    @Mixin private OptionsFile file;
    @Mixin private MachineOptions options;

    @Option(
            names = "--ttl",
            paramLabel = "DURATION",
            description =
                    "the tokens' lifetime; 0 for no expiry (default: ${DEFAULT-VALUE}, or with --secrets-file until that file expires)")
    private String ttl = "24h";

    @Option(
            names = "--restore",
            paramLabel = "FILE",
            description =
                    "create the cluster from a backup, with the old CAs, keys and settings in FILE.secrets, or from an archive: s3://BUCKET/PREFIX or a directory")
    private String from;

    @Option(
            names = "--recovery-key",
            paramLabel = "FILE",
            description =
                    "the old cluster's recovery.key, which --restore needs; repeat it if the key was replaced")
    private List<Path> recoveryKeys = new ArrayList<>();

    @Mixin private RestoreSource source;
    @Mixin private InitImport imported;
    @Mixin private InitAddons addons;
    @Mixin private InitVolumes volumes;
    @Mixin private MachineRun run;
    @Mixin private Prompt prompt;

    private record Report(
            String name,
            String address,
            String kubeconfig,
            String joinServer,
            String joinWorker,
            Optional<CheckReport> check) {}

    private record UnattendedReport(
            boolean dryRun,
            String name,
            String address,
            boolean founder,
            Optional<CheckReport> check) {}

    private record DryRunReport(boolean dryRun, String name, String address, String serverConfig) {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        file.apply();
        Optional<Duration> lifetime = Lifetime.parse(spec, ttl);
        if ((from == null) != recoveryKeys.isEmpty()) {
            throw new ParameterException(
                    spec.commandLine(), "pass --restore and --recovery-key together");
        }
        imported.requireValid();
        if (ha && from != null) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--restore keeps the old cluster's settings, so leave out --ha; afterwards `trireme status` shows what the next HA level needs");
        }
        if (expectedNodes.isPresent() && (from != null || imported.isGiven())) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--restore and --import keep the old cluster's pod range, so leave out --expected-nodes");
        }
        if (dryRun && imported.isGiven()) {
            throw new ParameterException(
                    spec.commandLine(), "to preview an import, run `trireme import --dry-run`");
        }
        Optional<PreparedSecrets> secrets = options.readSecrets();
        if (secrets.isEmpty() && !options.servers().isEmpty()) {
            throw new ConfigException(
                    "--server-addresses needs --secrets-file; see `trireme prepare`");
        }
        if (secrets.isPresent() && (from != null || imported.isGiven())) {
            throw new ConfigException(
                    "--restore and --import keep the old cluster's secrets, so leave out --secrets-file");
        }
        if (volumes.isDeclared() && (from == null || source.isDrill())) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--nodes-lost needs --restore, and does not go with --drill");
        }
        addons.read();
        if (from == null) {
            if (source.hasPoint()) {
                throw new ParameterException(
                        spec.commandLine(), "--to-time and --to-revision need --restore");
            }
            if (source.isDrill()) {
                throw new ParameterException(spec.commandLine(), "--drill needs --restore");
            }
            if (secrets.isPresent()) {
                return run.run(machine -> initUnattended(machine, secrets.get(), lifetime));
            }
            return init(Optional.empty(), Optional.empty(), lifetime);
        }
        return source.withRestorePoint(
                from,
                recoveryKeys,
                spec.commandLine().getErr(),
                point -> {
                    Restore restore = Restore.of(point);
                    if (!dryRun) {
                        String cluster = point.summary().origin().clusterId();
                        prompt.confirm("Restore the cluster " + cluster + " on this machine?");
                    }
                    return init(
                            Optional.of(
                                    ArchiveUrl.isArchive(from)
                                            ? restore.from(ArchiveUrl.parse(from))
                                            : restore),
                            source.findMoment(from, point),
                            lifetime);
                });
    }

    private int init(
            Optional<Restore> restore, Optional<Instant> moment, Optional<Duration> lifetime)
            throws IOException, InterruptedException {
        return run.run(machine -> {
            MachineSpec own = machineSpec();
            if (dryRun) {
                return preview(own, new Init(machine, own, restore).plan());
            }
            Init.JoinCommands join =
                    imported.isGiven()
                            ? imported.init(machine, own, lifetime, run::result)
                            : new Init(machine, own, restore).run(lifetime);
            String kubeconfig = MachineFiles.SYSTEM.adminKubeconfig().toString();
            run.result(
                    """

                    To use the cluster:
                      export KUBECONFIG=%s

                    To add a server, run this on it as root. Three servers survive the loss of one.
                      %s

                    To add a worker:
                      %s

                    The tokens %s. Keep them secret: the first gives control of the cluster.\
                    """
                            .formatted(
                                    kubeconfig,
                                    join.server(),
                                    join.worker(),
                                    lifetime.isPresent() ? "expire in " + ttl : "do not expire"));
            run.result(
                    "\nCopy "
                            + MachineFiles.SYSTEM.recoveryKey()
                            + " to a safe place off this machine: a restore from the backups needs it.");
            if (restore.isPresent() && !source.isDrill()) {
                run.result(
                        "\nJoin the old cluster's other machines again, or delete their Nodes. A surviving server must first run `trireme leave --force`, with --delete-cluster if it was the only server.");
                volumes.submit(MachineFiles.SYSTEM.serverConfig(), moment, run::result);
            }
            addons.submit(MachineFiles.SYSTEM.serverConfig(), run::result);
            return new Report(
                    own.name(),
                    own.address(),
                    kubeconfig,
                    join.server(),
                    join.worker(),
                    run.checkFirstNode(machine));
        });
    }

    /** It prints no token, because its output goes to logs. */
    private UnattendedReport initUnattended(
            Machine machine, PreparedSecrets secrets, Optional<Duration> lifetime)
            throws IOException, InterruptedException {
        MachineSpec own = machineSpec();
        var unattended = new Unattended(machine, own, options.servers());
        if (dryRun) {
            run.result(unattended.plan(secrets, true) + "\nNothing was changed (--dry-run).");
            return new UnattendedReport(true, own.name(), own.address(), false, Optional.empty());
        }
        boolean ownTtl = spec.commandLine().getParseResult().hasMatchedOption("--ttl");
        boolean founder =
                unattended.init(
                        secrets,
                        now -> ownTtl ? lifetime.map(now::plus) : secrets.foundingDeadline());
        if (founder) {
            addons.submit(MachineFiles.SYSTEM.serverConfig(), run::result);
        }
        return new UnattendedReport(
                false, own.name(), own.address(), founder, run.checkFirstNode(machine));
    }

    private MachineSpec machineSpec() throws IOException {
        MachineSpec own = options.spec(true);
        if (expectedNodes.isPresent()) {
            own = ExpectedNodes.apply(own, expectedNodes.get());
            run.result("The pod range is " + own.settings().get("cluster-cidr") + ".");
        }
        if (ha) {
            own = HaPreset.apply(own);
            run.result(HaPreset.describe(own));
        }
        return own;
    }

    private DryRunReport preview(MachineSpec own, String serverConfig) {
        run.result(
                "%s would run a server%s%s, with this %s:\n%sNothing was changed (--dry-run)."
                        .formatted(
                                own.name(),
                                own.agent() ? " and a node" : "",
                                from == null ? "" : " with the data of " + from,
                                MachineFiles.SYSTEM.serverConfig(),
                                serverConfig.indent(2)));
        return new DryRunReport(true, own.name(), own.address(), serverConfig);
    }
}
