package io.trireme.deploy.command.inspect;

import io.trireme.chaos.targets.Launcher;
import io.trireme.config.ConfigException;
import io.trireme.config.ShellText;
import io.trireme.deploy.command.ClusterOptions;
import io.trireme.machine.cluster.NodeRuntime;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The options that {@code chaos run} and {@code chaos life} share. */
final class ChaosOptions {
    private static final int SEED_BOUND = 1_000_000;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = "--servers",
            paramLabel = "N",
            description = "1, 3 or 5 servers in the throw-away cluster (default: 3)")
    Optional<Integer> servers = Optional.empty();

    @Option(
            names = "--runtime",
            paramLabel = "RUNTIME",
            description =
                    "containerd gives the throw-away cluster real nodes, which need root (default: no nodes)")
    Optional<NodeRuntime> runtime = Optional.empty();

    @Option(
            names = "--upgrade-from",
            paramLabel = "LAUNCHER",
            description =
                    "start the throw-away cluster with this `trireme` of an older release, and upgrade it; `chaos run` then runs no other scenario")
    Optional<Path> upgradeFrom = Optional.empty();

    @Option(
            names = "--report",
            paramLabel = "DIR",
            description = "write index.html, report.json and junit.xml to this directory")
    Optional<Path> report = Optional.empty();

    @Option(
            names = "--seed",
            paramLabel = "N",
            description =
                    "decides the random choices, such as victims and timing (default: a random one)")
    Optional<Long> seed = Optional.empty();

    @Option(names = "--dry-run", description = "print the plan, and change nothing")
    boolean dryRun;

    static Launcher ownLauncher() {
        return new Launcher(ClusterOptions.place(Optional.empty(), Optional.empty()).launcher());
    }

    int serverCount() {
        return servers.orElse(3);
    }

    boolean realNodes() {
        return runtime.equals(Optional.of(NodeRuntime.containerd));
    }

    long chooseSeed() {
        return seed.orElseGet(() -> (long) new SecureRandom().nextInt(SEED_BOUND));
    }

    void validate() {
        upgradeFrom.ifPresent(old -> requireExecutable("--upgrade-from", old));
        if (!List.of(1, 3, 5).contains(serverCount())) {
            throw usage("--servers must be 1, 3 or 5, not " + serverCount());
        }
    }

    void requireExecutable(String flag, Path launcher) {
        if (!Files.isRegularFile(launcher) || !Files.isExecutable(launcher)) {
            throw usage(flag + " " + launcher + " is not an executable file");
        }
    }

    /** Checks the report's directory before the run, which takes minutes. */
    void requireWritableReport() {
        if (report.isPresent()) {
            try {
                Files.delete(
                        Files.createTempFile(Files.createDirectories(report.get()), ".", ".tmp"));
            } catch (IOException e) {
                throw new ConfigException(
                        "--report " + report.get() + " is not a writable directory", e);
            }
        }
    }

    /**
     * The flags for the nodes and the first build, as a command that repeats the run needs them.
     */
    List<String> clusterFlags() {
        var words = new ArrayList<String>();
        runtime.ifPresent(name -> words.add("--runtime " + name));
        upgradeFrom.ifPresent(
                path -> words.add("--upgrade-from " + ShellText.quoted(path.toString())));
        return words;
    }

    ParameterException usage(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
