package io.trireme.deploy.command.backup;

import io.trireme.config.ConfigException;
import io.trireme.config.ServerConfig;
import io.trireme.config.ShellText;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.deploy.command.ProgressDisplay;
import io.trireme.deploy.command.run.ServerCommand;
import io.trireme.machine.install.MachineFiles;
import io.trireme.protection.backup.NewFile;
import io.trireme.protection.backup.RestorePoint;
import io.trireme.store.backup.BackupFileException;
import io.trireme.store.ratis.SurvivingMember;
import io.trireme.store.ratis.files.DataDisk;
import io.trireme.store.ratis.files.DataFolderException;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** Makes a new cluster of what one member holds, when too few others are left to go on. */
@Command(
        name = "recover",
        description = {
            "Creates a new cluster after the quorum was permanently lost.",
            "Uses the data directory of one surviving server. With --backup, it writes a backup",
            "and FILE.secrets instead, which you can restore on several machines; --config then names",
            "the survivor's server.yaml, if that is neither beside DATA nor in /etc/trireme.",
            "The old directory is not changed and must not be in use. Nothing is started."
        },
        mixinStandardHelpOptions = true)
public final class StoreRecoverCommand implements Callable<Integer> {
    private static final String SCRATCH = "trireme-recover-";

    @Spec private CommandSpec spec;
    @Mixin private RestoreOptions restore;
    @Mixin private ProgressDisplay display;

    @Parameters(paramLabel = "DATA", description = "the data directory of the surviving server")
    private Path folder;

    @Option(
            names = "--backup",
            paramLabel = "FILE",
            description = "only write a backup to this new file, for backup restore")
    private Path file;

    @Option(
            names = "--work",
            paramLabel = "DIR",
            description =
                    "a directory with free space for temporary copies of the state and"
                            + " the backup (default: the parent of DATA)")
    private Path work;

    private Optional<ServerConfig> server = Optional.empty();

    @Override
    public Integer call() throws IOException {
        return display.reporting(this::run);
    }

    private int run(ObjectNode result) throws IOException {
        if (file == null && restore.configuration().isPresent()) {
            throw new ConfigException(
                    "all servers of a cluster must be restored from the same file: save"
                            + " it with --backup and without --config, and restore it on each with backup restore"
                            + " --config");
        }
        if (file == null) {
            restore.requirePossible();
        } else {
            for (Path target : List.of(file, RestorePoint.secretsFile(file))) {
                if (Files.exists(target)) {
                    throw new ConfigException(target + " already exists; name a new file");
                }
            }
        }
        Path data = requireFolder(folder);
        Path place = requireFolder(work == null ? data.getParent() : work);
        try (var survivor = SurvivingMember.open(data)) {
            server = file == null ? Optional.empty() : findServer(data, survivor.clusterId());
            SurvivingMember.Content content = survivor.content();
            var room =
                    new WorkDirectory(
                            place,
                            content.stateBytes() + content.logBytes(),
                            DataDisk.space(place).freeBytes());
            explain(data, survivor, content, room);
            result.put("dryRun", restore.isDryRun())
                    .put("clusterId", survivor.clusterId())
                    .put("member", survivor.member())
                    .put("lastIndex", content.lastIndex())
                    .put("lastTerm", content.lastTerm());
            if (room.shortage().isPresent()) {
                spec.commandLine().getErr().println("trireme: " + room.shortage().get());
                return ServerCommand.EXIT_DISK_FULL;
            }
            if (restore.isDryRun()) {
                survivor.check(Files.createTempDirectory(place, SCRATCH));
            }
            return restore.ends() ? 0 : recover(survivor, place, result);
        } catch (BackupFileException | DataFolderException e) {
            spec.commandLine().getErr().println("trireme: " + e.getMessage());
            return RestoreOptions.EXIT_DAMAGED;
        }
    }

    /** The survivor's configuration, which leads to its keys and settings. */
    private Optional<ServerConfig> findServer(Path data, String clusterId) {
        if (restore.configuration().isPresent()) {
            Path named = restore.configuration().get();
            var config = ServerConfig.load(named, List.of());
            if (!config.clusterId().equals(clusterId)) {
                throw new ConfigException(
                        "%s is not of the survivor's cluster %s; leave out --config, or name the survivor's server.yaml"
                                .formatted(named, clusterId));
            }
            return Optional.of(config);
        }
        return Stream.of(data.resolveSibling("server.yaml"), MachineFiles.SYSTEM.serverConfig())
                .filter(Files::isReadable)
                .flatMap(this::loadOrWarn)
                .filter(config -> config.clusterId().equals(clusterId))
                .findFirst();
    }

    private Stream<ServerConfig> loadOrWarn(Path configuration) {
        try {
            return Stream.of(ServerConfig.load(configuration, List.of()));
        } catch (ConfigException e) {
            spec.commandLine().getErr().println("warning: " + e.getMessage());
            return Stream.empty();
        }
    }

    private static Path requireFolder(Path named) {
        Path folder = named.toAbsolutePath().normalize();
        if (!Files.isDirectory(folder)) {
            throw new ConfigException("there is no directory " + folder);
        }
        return folder;
    }

    private int recover(SurvivingMember survivor, Path place, ObjectNode result)
            throws IOException {
        if (file == null) {
            return recover(
                    survivor,
                    place,
                    backup -> restore.run(RestorePoint.read(backup, RecoveryKeys.NONE), result));
        }
        // Begun first, so that a place that cannot be written is found before the long work.
        try (var made = NewFile.begin(file)) {
            return recover(survivor, place, backup -> save(backup, made, result));
        }
    }

    /** What becomes of the backup; the exit code. */
    private interface Use {
        int of(Path backup) throws IOException;
    }

    private int recover(SurvivingMember survivor, Path place, Use use) throws IOException {
        Path scratch = Files.createTempDirectory(place, SCRATCH);
        Path backup = scratch.resolve("backup");
        try {
            SurvivingMember.Recovered recovered =
                    survivor.backup(
                            scratch.resolve("state"), backup, InstantSource.system().instant());
            spec.commandLine()
                    .getOut()
                    .printf(
                            "Recovered; the last %d entries of the log were not in the state yet.%n%n",
                            recovered.replayed());
            return use.of(backup);
        } finally {
            Files.deleteIfExists(backup);
            Files.delete(scratch);
        }
    }

    private int save(Path backup, NewFile made, ObjectNode result) throws IOException {
        made.write(out -> Files.copy(backup, out));
        var point = RestorePoint.read(made.part(), RecoveryKeys.NONE);
        BackupText.print(spec.commandLine().getOut(), made.keep().toString(), point);
        BackupText.put(result.put("file", made.target().toString()), point);
        try {
            seal(made.target(), result);
        } catch (ConfigException e) {
            spec.commandLine()
                    .getErr()
                    .println(
                            "warning: the CAs and keys were NOT saved, so `init --restore` rejects this backup, and you must keep the survivor's pki-dir: "
                                    + e.getMessage());
        }
        return 0;
    }

    private void seal(Path backup, ObjectNode result) throws IOException {
        ServerConfig config =
                server.orElseThrow(() ->
                        new ConfigException(
                                "its server.yaml was not found; repeat this command with --config and a new file"));
        Path secrets = RestorePoint.seal(config, backup);
        result.put("secretsFile", secrets.toString());
        spec.commandLine()
                .getOut()
                .printf(
                        """

                        The CAs, keys and settings are sealed in %s. Copy both files and %s to an empty machine, and run:
                          trireme init --restore %s --recovery-key recovery.key
                        For servers that were set up by hand, copy the three files to each, and run:
                          trireme backup restore %3$s --recovery-key recovery.key --config NEW-SERVER.yaml
                                            To keep the surviving machine and its pods, run `trireme recover` on it instead.
                        """,
                        secrets,
                        ShellText.quoted(RecoveryKey.file(config.pkiDir()).toString()),
                        ShellText.quoted(backup.toString()));
    }

    private void explain(
            Path data,
            SurvivingMember survivor,
            SurvivingMember.Content content,
            WorkDirectory room) {
        PrintWriter out = spec.commandLine().getOut();
        out.println(data + " is the data directory of a store member:");
        BackupText.line(out, "cluster", survivor.clusterId());
        BackupText.line(out, "member", survivor.member());
        BackupText.line(
                out,
                "log",
                "ends with entry %d of term %d".formatted(content.lastIndex(), content.lastTerm()));
        out.println(
                """

                Writes that this member did not receive are lost, even acknowledged ones. Uncommitted
                entries in its log are applied. If several directories survive, use the one whose log
                ends in the highest term and, of those, with the highest entry (--dry-run shows it).
                No server of the old cluster may be started again once clients use the new one.
                """);
        out.printf(
                "The recovery copies the state, applies the rest of the log and writes a backup:%n");
        BackupText.line(out, "in", room.folder().toString());
        BackupText.line(
                out,
                "needs",
                room.neededBytes() + " bytes, and the keys and values once more, uncompressed");
        BackupText.line(out, "free", room.freeBytes() + " bytes");
        out.println();
        out.flush();
    }
}
