package io.trireme.deploy.command.backup;

import io.trireme.config.ArchiveUrl;
import io.trireme.deploy.command.ProgressDisplay;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/** Makes a new local cluster whose store begins with a backup. */
@Command(
        name = "restore",
        description = {
            "Creates a new cluster from a backup, or from a moment in an archive.",
            "The directory must be missing or empty. With --config, it is the data directory of one server",
            "of the new cluster.",
            "The file is verified before anything is created. Nothing is started."
        },
        mixinStandardHelpOptions = true)
final class BackupRestoreCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;
    @Mixin private RestoreOptions restore;
    @Mixin private ProgressDisplay display;

    @Parameters(
            paramLabel = "FILE",
            description = "a backup, or an archive: s3://BUCKET/PREFIX or a directory")
    private String from;

    @Mixin private RestoreSource source;

    @Option(
            names = "--recovery-key",
            paramLabel = "FILE",
            description =
                    "the old cluster's recovery.key; restores its CAs and keys from FILE.secrets and issues this machine's certificates. Repeat it if the key was replaced")
    private List<Path> recoveryKeys = new ArrayList<>();

    @Override
    public Integer call() throws IOException {
        return display.reporting(this::run);
    }

    private int run(ObjectNode result) throws IOException {
        if (ArchiveUrl.isArchive(from)) {
            restore.fromArchive(from);
        }
        restore.requirePossible();
        return source.withRestorePoint(
                from,
                recoveryKeys,
                spec.commandLine().getOut(),
                point -> restore.run(point, result));
    }
}
