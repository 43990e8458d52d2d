package io.trireme.deploy.command;

import io.trireme.deploy.config.ConfigException;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Makes a new local cluster whose store begins with a backup. */
@Command(
        name = "restore",
        description = {
            "Creates a new cluster from a backup.",
            "The directory must be missing or empty. With --config, it is the data directory of one server",
            "of the new cluster.",
            "The file is verified before anything is created. Nothing is started."
        },
        mixinStandardHelpOptions = true)
public final class StoreRestoreCommand implements Callable<Integer> {
    @Mixin private RestoreOptions restore;
    @Mixin private JsonReport report;

    @Parameters(paramLabel = "FILE", description = "a backup")
    private Path file;

    @Option(
            names = "--recovery-key",
            paramLabel = "KEY",
            description =
                    "the old cluster's recovery.key; restores its CAs and keys from FILE.secrets and issues this machine's certificates")
    private Optional<Path> recoveryKey = Optional.empty();

    @Override
    public Integer call() throws IOException {
        return report.of(this::run);
    }

    private int run(ObjectNode result) throws IOException {
        Path backup = file.toAbsolutePath().normalize();
        if (!Files.isRegularFile(backup)) {
            throw new ConfigException("there is no file " + backup);
        }
        return restore.run(backup, recoveryKey, result);
    }
}
