package io.trireme.deploy.command.inspect;

import io.trireme.chaos.life.LifeCluster;
import io.trireme.chaos.life.plan.PairMatrix;
import io.trireme.chaos.life.plan.Plan;
import io.trireme.chaos.life.plan.PlanText;
import io.trireme.chaos.life.plan.Planner;
import io.trireme.chaos.life.plan.StepType;
import io.trireme.chaos.life.plan.StepTypes;
import io.trireme.chaos.life.run.LifeRun;
import io.trireme.chaos.report.LifeSummary;
import io.trireme.chaos.report.Report;
import io.trireme.chaos.run.Progress;
import io.trireme.chaos.targets.Launcher;
import io.trireme.common.text.TextFiles;
import io.trireme.config.CommandHint;
import io.trireme.config.ConfigException;
import io.trireme.config.ShellText;
import io.trireme.deploy.command.ProgressDisplay;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Runs overlapping operations, faults and accidents on a throw-away cluster. */
@Command(
        name = "life",
        description = {
            "Overlaps operations, faults and accidents on a throw-away cluster.",
            "After each round it checks the data, the credentials and a restore from off site.",
            "Steps that need root are left out without it.",
            "Exits with 0 if every check passed, 1 if one failed, and 3 if the life could not be run."
        },
        mixinStandardHelpOptions = true)
public final class ChaosLifeCommand implements Callable<Integer> {
    private static final int MINUTES_DEFAULT = 10;
    private static final int MINUTES_MAX = 24 * 60;

    @Option(
            names = "--minutes",
            paramLabel = "N",
            description = "start new rounds for this long (default: 10)")
    private Optional<Integer> minutes = Optional.empty();

    @Option(
            names = "--without",
            paramLabel = "STEP",
            split = ",",
            description = "leave these steps out")
    private List<String> without = List.of();

    @Option(
            names = "--earlier",
            paramLabel = "DIR",
            description =
                    "prefer the pairs that have not met in the reports in this directory and its subdirectories")
    private Optional<Path> earlier = Optional.empty();

    @Option(
            names = "--replay",
            paramLabel = "FILE",
            description = "run this plan, as a failure prints it")
    private Optional<Path> replay = Optional.empty();

    @Option(
            names = "--shorten",
            description = "after a failure, run shorter plans, and report the shortest that fails")
    private boolean shorten;

    @Option(
            names = "--launcher",
            paramLabel = "LAUNCHER",
            description = "test the build of this `trireme` (default: this build)")
    private Optional<Path> launcher = Optional.empty();

    @Mixin private ChaosOptions shared;

    @Mixin private ProgressDisplay display;

    @Override
    public Integer call() throws InterruptedException {
        validate();
        Optional<Plan> plan = replay.map(ChaosLifeCommand::readPlan);
        var cluster =
                new LifeCluster.Options(
                        launcher.map(Launcher::new).orElseGet(ChaosOptions::ownLauncher),
                        shared.upgradeFrom.map(Launcher::new),
                        plan.map(Plan::servers).orElseGet(shared::serverCount),
                        shared.realNodes(),
                        plan.map(Plan::seed).orElseGet(shared::chooseSeed));
        var options =
                new LifeRun.Options(
                        cluster,
                        plan.map(Plan::types).orElseGet(this::steps),
                        Duration.ofMinutes(minutes.orElse(MINUTES_DEFAULT)),
                        plan,
                        shorten,
                        earlier.map(ChaosLifeCommand::readPairs).orElseGet(PairMatrix::new),
                        command(),
                        shared.report);
        if (shared.dryRun) {
            return display.dryRun(
                    plan.isPresent()
                            ? "a throw-away cluster"
                            : "a throw-away cluster, if this machine can run every kind of step",
                    plan.orElseGet(() -> preview(options)).toString().lines().toList());
        }
        shared.requireWritableReport();
        return new LifeRun(options, new Progress(display.results()))
                .execute(json -> display.report(JsonMapper.shared().readTree(json)));
    }

    private void validate() {
        shared.validate();
        launcher.ifPresent(path -> shared.requireExecutable("--launcher", path));
        if (minutes.filter(count -> count < 1 || count > MINUTES_MAX).isPresent()) {
            throw shared.usage(
                    "--minutes must be from 1 to " + MINUTES_MAX + ", not " + minutes.get());
        }
        if (replay.isPresent()
                && (minutes.isPresent()
                        || shared.seed.isPresent()
                        || shared.servers.isPresent()
                        || !without.isEmpty())) {
            throw shared.usage(
                    "--replay cannot be combined with --minutes, --seed, --servers or --without; edit the plan instead");
        }
    }

    private List<StepType> steps() {
        var steps = new ArrayList<>(StepTypes.ALL);
        try {
            without.forEach(name -> steps.remove(StepTypes.require(name)));
        } catch (IllegalArgumentException e) {
            throw shared.usage(e.getMessage());
        }
        steps.removeIf(type -> type.stage() != StepType.Stage.ANY && shared.upgradeFrom.isEmpty());
        return steps;
    }

    /** A round takes about a minute. */
    private static Plan preview(LifeRun.Options options) {
        var steps = new ArrayList<>(options.steps());
        if (!options.cluster().realNodes()) {
            steps.remove(StepTypes.PAUSE_AGENT);
        }
        if (!options.cluster().realNodes() || options.cluster().upgradeFrom().isPresent()) {
            steps.removeAll(StepTypes.OF_VOLUMES);
        }
        if (options.cluster().upgradeFrom().isPresent()) {
            steps.removeAll(List.of(StepTypes.REVERT_CHANGE, StepTypes.REVOKE_USER));
        }
        return Planner.plan(
                options.cluster().seed(),
                options.cluster().servers(),
                steps,
                options.earlier(),
                (int) options.length().toMinutes());
    }

    private static Plan readPlan(Path file) {
        if (!Files.isRegularFile(file)) {
            throw new ConfigException("--replay " + file + " does not exist, or is not a file");
        }
        try {
            return PlanText.parse(TextFiles.read(file));
        } catch (IOException e) {
            throw new ConfigException("cannot read " + file + ": " + e, e);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(file + ": " + Report.clean(e.getMessage()), e);
        }
    }

    private static PairMatrix readPairs(Path directory) {
        if (!Files.isDirectory(directory)) {
            throw new ConfigException("--earlier " + directory + " is not a directory");
        }
        try {
            return LifeSummary.readPairs(directory);
        } catch (IOException e) {
            throw new ConfigException("cannot read the earlier reports: " + e.getMessage(), e);
        }
    }

    /** The seed alone would give other rounds on another machine, or after other lives. */
    private String command() {
        Path plan = shared.report.orElse(Path.of("")).resolve("plan.txt");
        var words =
                new ArrayList<>(
                        List.of(
                                CommandHint.of("chaos life"),
                                "--replay " + ShellText.quoted(plan.toString())));
        words.addAll(shared.clusterFlags());
        launcher.ifPresent(path -> words.add("--launcher " + ShellText.quoted(path.toString())));
        return String.join(" ", words);
    }
}
