package io.trireme.deploy.command;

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
import io.trireme.deploy.cluster.NodeRuntime;
import io.trireme.deploy.config.CommandHint;
import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.config.ShellText;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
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
    private static final int SEED_BOUND = 1_000_000;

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

    @Mixin private Prompt prompt;

    @Option(
            names = "--servers",
            paramLabel = "N",
            description = "1, 3 or 5 servers in the throw-away cluster (default: 3)")
    private Optional<Integer> servers = Optional.empty();

    @Option(
            names = "--runtime",
            paramLabel = "RUNTIME",
            description =
                    "containerd gives the throw-away cluster real nodes, which need root (default: no nodes)")
    private Optional<NodeRuntime> runtime = Optional.empty();

    @Option(
            names = "--upgrade-from",
            paramLabel = "LAUNCHER",
            description =
                    "start the throw-away cluster with this `trireme` of an older release, and run only the scenario upgrade")
    private Optional<Path> upgradeFrom = Optional.empty();

    @Option(
            names = "--report",
            paramLabel = "DIR",
            description = "write index.html, report.json and junit.xml to this directory")
    private Optional<Path> report = Optional.empty();

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "decides the victims and the timing (default: a random one)")
    private Optional<Long> seed = Optional.empty();

    @Option(names = "--dry-run", description = "print the plan, and change nothing")
    private boolean dryRun;

    @Mixin private ProgressDisplay display;

    @Override
    public Integer call() throws InterruptedException {
        Selection selection = selection();
        validate();
        var progress = new Progress(display.results());
        var launcher =
                new Launcher(ClusterOptions.place(Optional.empty(), Optional.empty()).launcher());
        long chosen = seed.orElseGet(() -> (long) new SecureRandom().nextInt(SEED_BOUND));
        try {
            if (dryRun) {
                return preview(selection, launcher);
            }
            report.ifPresent(ChaosRunCommand::requireWritable);
            var source = source(selection, launcher, progress);
            var options =
                    new ChaosRun.Options(selection, chosen, launcher, command(chosen), report);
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
            return Selection.of(
                    upgradeFrom.isPresent() && scenarios.isEmpty()
                            ? List.of(Scenarios.UPGRADE)
                            : scenarios);
        } catch (IllegalArgumentException e) {
            throw usage(e.getMessage());
        }
    }

    private void validate() {
        if (directory.isPresent() && targetFile.isPresent()) {
            throw usage("--dir cannot be combined with --target");
        }
        if ((directory.isPresent() || targetFile.isPresent())
                && (servers.isPresent() || runtime.isPresent())) {
            throw usage("--servers and --runtime are for a throw-away cluster only");
        }
        upgradeFrom.ifPresent(this::validateUpgradeFrom);
        if (!List.of(1, 3, 5).contains(servers.orElse(3))) {
            throw usage("--servers must be 1, 3 or 5, not " + servers.get());
        }
    }

    private void validateUpgradeFrom(Path old) {
        if (directory.isPresent() || targetFile.isPresent() || runtime.isPresent()) {
            throw usage("--upgrade-from cannot be combined with --dir, --target or --runtime");
        }
        if (!scenarios.stream().allMatch(Scenarios.UPGRADE::equals)) {
            throw usage("--upgrade-from is for the scenario upgrade only");
        }
        if (!Files.isRegularFile(old) || !Files.isExecutable(old)) {
            throw usage("--upgrade-from " + old + " is not an executable file");
        }
    }

    /** Before the run, which takes minutes. */
    private static void requireWritable(Path report) {
        try {
            Files.delete(Files.createTempFile(Files.createDirectories(report), ".", ".tmp"));
        } catch (IOException e) {
            throw new ConfigException("--report " + report + " is not a writable directory", e);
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
        boolean realNodes = runtime.equals(Optional.of(NodeRuntime.containerd));
        progress.line("Starting a throw-away cluster ...");
        if (upgradeFrom.isPresent()) {
            var old = new Launcher(upgradeFrom.get());
            return cleanup -> LocalTarget.throwAwayOf(old, launcher, servers.orElse(3), cleanup);
        }
        return cleanup -> LocalTarget.throwAway(launcher, servers.orElse(3), realNodes, cleanup);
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
        servers.ifPresent(count -> words.add("--servers " + count));
        runtime.ifPresent(name -> words.add("--runtime " + name));
        upgradeFrom.ifPresent(
                path -> words.add("--upgrade-from " + ShellText.quoted(path.toString())));
        words.add("--seed " + chosenSeed);
        return String.join(" ", words);
    }

    private ParameterException usage(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
