package io.trireme.deploy.command.inspect;

import io.trireme.chaos.levels.Scenarios;
import io.trireme.chaos.report.Report;
import io.trireme.chaos.run.ChaosRun;
import io.trireme.chaos.run.ExitCode;
import io.trireme.chaos.run.Progress;
import io.trireme.chaos.run.Selection;
import io.trireme.chaos.targets.CommandTarget;
import io.trireme.chaos.targets.Launcher;
import io.trireme.chaos.targets.LocalTarget;
import io.trireme.chaos.targets.NotRunException;
import io.trireme.chaos.targets.TargetFile;
import io.trireme.chaos.targets.TargetFileException;
import io.trireme.config.CommandHint;
import io.trireme.config.ConfigException;
import io.trireme.config.ShellText;
import io.trireme.deploy.command.CertificateKubeconfig;
import io.trireme.deploy.command.ProgressDisplay;
import io.trireme.deploy.command.Prompt;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Runs chaos scenarios on a throw-away cluster, a local one, or a user's machines. */
@Command(
        name = "run",
        description = {
            "Runs scenarios, by default on a throw-away cluster, and heals every fault.",
            "A scenario also fails if the status reports a faulty server as healthy.",
            "In a throw-away cluster, disk-stall, disk-slow and power-cut need root, and",
            "link-half-open needs --runtime containerd.",
            "Exits with 0 if they passed, 1 if one failed, and 3 if one could not be run."
        },
        mixinStandardHelpOptions = true)
public final class ChaosRunCommand implements Callable<Integer> {

    @Spec private CommandSpec spec;

    @Parameters(
            paramLabel = "SCENARIO",
            description = "from `chaos list` (default: all that apply)")
    private List<String> scenarios = List.of();

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "test the local cluster in this directory")
    private Optional<Path> directory = Optional.empty();

    @Option(
            names = "--target",
            paramLabel = "FILE",
            description = "test your own machines with the commands in this YAML file")
    private Optional<Path> targetFile = Optional.empty();

    @Option(
            names = "--storage",
            paramLabel = "CLASS",
            description =
                    "give stateful-failover a new volume of this StorageClass, and check its data")
    private Optional<String> storageClass = Optional.empty();

    @Mixin private Prompt prompt;

    @Mixin private ChaosOptions shared;

    @Mixin private ProgressDisplay display;

    @Override
    public Integer call() throws InterruptedException {
        Selection selection = selection();
        validate();
        var progress = new Progress(display.results());
        Launcher launcher = ChaosOptions.ownLauncher();
        long chosen = shared.chooseSeed();
        try {
            if (shared.dryRun) {
                return preview(selection, launcher);
            }
            shared.requireWritableReport();
            var source = source(selection, launcher, progress);
            var options =
                    new ChaosRun.Options(
                            selection, chosen, launcher, command(chosen), shared.report);
            return new ChaosRun(options, progress)
                    .execute(source, json -> display.report(JsonMapper.shared().readTree(json)));
        } catch (TargetFileException e) {
            throw new ConfigException(e.getMessage(), e);
        } catch (NotRunException | IOException e) {
            // The usual exit code of an error, 1, would mean that the cluster failed.
            new Progress(spec.commandLine().getErr())
                    .line("trireme: " + (e instanceof IOException ? e : e.getMessage()));
            return ExitCode.NOT_RUN;
        }
    }

    private Selection selection() {
        try {
            return new Selection(
                    Scenarios.all(storageClass),
                    shared.upgradeFrom.isPresent() && scenarios.isEmpty()
                            ? List.of(Scenarios.UPGRADE)
                            : scenarios);
        } catch (IllegalArgumentException e) {
            throw shared.usage(e.getMessage());
        }
    }

    private void validate() {
        if (directory.isPresent() && targetFile.isPresent()) {
            throw shared.usage("--dir cannot be combined with --target");
        }
        if ((directory.isPresent() || targetFile.isPresent())
                && (shared.servers.isPresent() || shared.runtime.isPresent())) {
            throw shared.usage("--servers and --runtime are for a throw-away cluster only");
        }
        if (shared.upgradeFrom.isPresent()) {
            validateUpgradeFrom();
        }
        if (storageClass.isPresent()) {
            validateStorage();
        }
        shared.validate();
    }

    private void validateStorage() {
        if (directory.isEmpty() && targetFile.isEmpty()) {
            throw shared.usage(
                    "--storage needs --target or --dir: a throw-away cluster has no volumes that can move");
        }
        if (!scenarios.isEmpty() && !scenarios.contains(Scenarios.STATEFUL_FAILOVER)) {
            throw shared.usage("--storage is for the scenario stateful-failover only");
        }
    }

    private void validateUpgradeFrom() {
        if (directory.isPresent() || targetFile.isPresent() || shared.runtime.isPresent()) {
            throw shared.usage(
                    "--upgrade-from cannot be combined with --dir, --target or --runtime");
        }
        if (!scenarios.stream().allMatch(Scenarios.UPGRADE::equals)) {
            throw shared.usage("--upgrade-from is for the scenario upgrade only");
        }
    }

    private int preview(Selection selection, Launcher launcher)
            throws IOException, InterruptedException {
        if (targetFile.isPresent()) {
            List<String> plan = selection.plan(open(targetFile.get()));
            return display.dryRun(
                    targetFile.get().toString(), plan.stream().map(Report::clean).toList());
        }
        if (directory.isPresent()) {
            var target = LocalTarget.open(launcher, directory.get());
            return display.dryRun(target.description(), selection.describe(Optional.of(target)));
        }
        return display.dryRun(
                "a throw-away cluster, which skips what it cannot do",
                selection.describe(Optional.empty()));
    }

    private static CommandTarget open(Path targetFile) throws IOException, InterruptedException {
        var file = TargetFile.read(targetFile);
        return CommandTarget.open(file, CertificateKubeconfig.read(file.kubeconfig()));
    }

    private ChaosRun.TargetSource source(Selection selection, Launcher launcher, Progress progress)
            throws IOException, InterruptedException {
        if (directory.isPresent()) {
            var target = LocalTarget.open(launcher, directory.get());
            return _ -> target;
        }
        if (targetFile.isPresent()) {
            var target = open(targetFile.get());
            selection.plan(target).forEach(progress::line);
            confirm(targetFile.get());
            return _ -> target;
        }
        boolean realNodes = shared.realNodes();
        progress.line("Starting a throw-away cluster ...");
        if (shared.upgradeFrom.isPresent()) {
            var old = new Launcher(shared.upgradeFrom.get());
            return cleanup -> LocalTarget.throwAwayOf(old, launcher, shared.serverCount(), cleanup);
        }
        return cleanup -> LocalTarget.throwAway(launcher, shared.serverCount(), realNodes, cleanup);
    }

    private void confirm(Path target) {
        try {
            prompt.require("This disrupts the cluster of " + target + ". Continue?");
        } catch (IOException _) {
            throw new NotRunException("not confirmed; nothing was done");
        }
    }

    /** The command that repeats this run. It asks again. */
    private String command(long chosenSeed) {
        var words = new ArrayList<>(List.of(CommandHint.of("chaos run")));
        words.addAll(scenarios);
        directory.ifPresent(path -> words.add("--dir " + ShellText.quoted(path.toString())));
        targetFile.ifPresent(path -> words.add("--target " + ShellText.quoted(path.toString())));
        storageClass.ifPresent(name -> words.add("--storage " + ShellText.quoted(name)));
        shared.servers.ifPresent(count -> words.add("--servers " + count));
        words.addAll(shared.clusterFlags());
        words.add("--seed " + chosenSeed);
        return String.join(" ", words);
    }
}
