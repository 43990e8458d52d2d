package io.trireme.deploy.command.setup;

import io.trireme.config.ConfigException;
import io.trireme.config.ShellText;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.deploy.command.ProgressDisplay;
import io.trireme.protection.importing.Import;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Converts another distribution's cluster into a backup. */
@Command(
        name = "import",
        description = {
            "Converts a kubeadm or k3s cluster into a backup, with its objects, CAs and service account key.",
            "`init --restore` and `backup restore` create the cluster from it; `init --import` does both steps. The source is only read."
        },
        sortOptions = false,
        abbreviateSynopsis = true,
        mixinStandardHelpOptions = true)
public final class ImportCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;

    @Parameters(
            paramLabel = "SOURCE",
            description = "an etcd snapshot, or a running etcd such as https://127.0.0.1:2379")
    private String source;

    @Option(
            names = "--to",
            paramLabel = "DIR",
            description =
                    "a new directory for the backup, its sealed secrets and their recovery key")
    private Optional<Path> to = Optional.empty();

    @Option(
            names = "--dry-run",
            description = "list what would and would not be imported, and exit")
    private boolean dryRun;

    @Mixin private ImportOptions options;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "a key of server.yaml, in place of the detected value")
    private Map<String, String> settings = Map.of();

    @Mixin private ProgressDisplay display;

    @Override
    public Integer call() throws IOException {
        if (to.isEmpty() && !dryRun) {
            throw new ParameterException(spec.commandLine(), "pass --to DIR or --dry-run");
        }
        Optional<Path> target = to.map(path -> path.toAbsolutePath().normalize());
        target.ifPresent(ImportCommand::requireNew);
        Path parent =
                target.map(Path::getParent).orElse(Path.of(System.getProperty("java.io.tmpdir")));
        try (var work = new Import(parent, InstantSource.system().instant())) {
            Import.Converted converted = options.read(work, source, settings, display::result);
            display.report(converted.report());
            options.requireComplete(converted);
            if (dryRun) {
                display.result("Nothing was created (--dry-run).");
            } else {
                converted.writeTo(target.orElseThrow());
                sayNextSteps(target.orElseThrow());
            }
        }
        return 0;
    }

    private static void requireNew(Path target) {
        if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
            throw new ConfigException(target + " already exists; name a new directory");
        }
        if (!Files.isDirectory(target.getParent())) {
            throw new ConfigException("there is no directory " + target.getParent());
        }
    }

    private void sayNextSteps(Path target) {
        String files =
                ShellText.quoted(target.resolve(Import.BACKUP).toString())
                        + " --recovery-key "
                        + ShellText.quoted(RecoveryKey.file(target).toString());
        display.result(
                """

                Wrote %s. Keep it secret: it gives control of the cluster.
                To create the cluster on this machine, with the options above:
                  sudo trireme init --restore %2$s
                To look at it in a local cluster:
                  trireme backup restore %2$s --nodes 0\
                """
                        .formatted(target, files));
    }
}
