package io.trireme.deploy.command;

import io.trireme.deploy.backup.NewFile;
import io.trireme.deploy.config.ConfigException;
import io.trireme.store.backup.BackupFileException;
import io.trireme.store.backup.BackupReader;
import io.trireme.store.backup.BackupSummary;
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
import java.util.concurrent.Callable;

/** Makes a new cluster of what one member holds, when too few others are left to go on. */
@Command(
        name = "recover",
        description = {
            "Creates a new cluster after the quorum was permanently lost.",
            "Uses the data directory of one surviving server. With --backup, it writes a backup",
            "instead, which you can restore on several machines.",
            "The old directory is not changed and must not be in use. Nothing is started."
        },
        mixinStandardHelpOptions = true)
public final class StoreRecoverCommand implements Callable<Integer> {
    private static final String SCRATCH = "trireme-recover-";

    @Spec private CommandSpec spec;
    @Mixin private RestoreOptions restore;
    @Mixin private JsonReport report;

    @Parameters(paramLabel = "DATA", description = "the data directory of the surviving server")
    private Path folder;

    @Option(
            names = "--backup",
            paramLabel = "FILE",
            description = "only write a backup to this new file, for store restore")
    private Path file;

    @Option(
            names = "--work",
            paramLabel = "DIR",
            description =
                    "a directory with free space for temporary copies of the state and"
                            + " the backup (default: the parent of DATA)")
    private Path work;

    @Override
    public Integer call() throws IOException {
        return report.of(this::run);
    }

    private int run(ObjectNode result) throws IOException {
        if (spec.commandLine().getParseResult().hasMatchedOption("--config")) {
            throw new ConfigException(
                    "all servers of a cluster must be restored from the same file: save"
                            + " it with --backup, and restore it on each with store restore"
                            + " --config");
        }
        if (file == null) {
            restore.requirePossible();
        } else if (Files.exists(file)) {
            throw new ConfigException(file + " already exists; name a new file");
        }
        Path data = requireFolder(folder);
        Path place = requireFolder(work == null ? data.getParent() : work);
        try (var survivor = SurvivingMember.open(data)) {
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
            return recover(survivor, place, backup -> restore.run(backup, result));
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
        BackupSummary summary = BackupReader.verify(made.part());
        BackupText.print(spec.commandLine().getOut(), made.keep(), summary);
        BackupText.put(result.put("file", made.target().toString()), made.target(), summary);
        return 0;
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
