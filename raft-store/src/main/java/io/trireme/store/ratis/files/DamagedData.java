package io.trireme.store.ratis.files;

import io.trireme.common.io.Durable;
import io.trireme.store.ratis.files.MemberRecord.Mark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The data that a self-repair sets aside. It moves to a subdirectory {@code damaged-TIME}, because
 * the data directory may be a mount point. Every operation can be repeated after a crash.
 */
public final class DamagedData {
    /** The prefix of the subdirectory in which a recovery from a lost quorum keeps the old data. */
    public static final String BEFORE_RECOVERY = "before-recovery-";

    private static final String PREFIX = "damaged-";
    private static final Set<String> STAYING =
            Set.of(
                    MemberFile.NAME,
                    Mark.REPAIR.key(),
                    Mark.RECOVERED.key(),
                    "native",
                    "lost+found");

    private final DataFolder folder;
    private final Path root;
    private final Path copy;

    public DamagedData(DataFolder folder, RepairRecord repair) {
        this.folder = folder;
        this.root = folder.file("");
        this.copy = folder.file(PREFIX + repair.started().toString().replace(":", ""));
    }

    public Path directory() {
        return copy;
    }

    /**
     * Leaves the member without data. The copy is a data directory, which {@code store recover}
     * accepts.
     */
    public void setAside() throws IOException {
        Files.createDirectories(copy);
        Durable.sync(root);
        // When this is repeated, the member's own record may be emptied already.
        if (Files.notExists(copy.resolve(MemberFile.NAME))) {
            Durable.write(
                    copy.resolve(MemberFile.NAME),
                    MemberFile.encode(folder.record().without(Mark.REPAIR, Mark.RECOVERED)));
        }
        for (Path file : memberFiles()) {
            Files.move(file, copy.resolve(file.getFileName()), StandardCopyOption.ATOMIC_MOVE);
        }
        Durable.sync(copy);
        Durable.sync(root);
        folder.update(MemberRecord::emptied);
    }

    /** Deletes what an interrupted repair has received from the leader. */
    public void deleteReceived() throws IOException {
        memberFiles().forEach(DataFolder::deleteTree);
        Durable.sync(root);
        folder.update(MemberRecord::emptied);
    }

    private List<Path> memberFiles() throws IOException {
        return DataFolder.list(root).stream()
                .filter(file -> !isCopy(file) && !STAYING.contains(file.getFileName().toString()))
                .toList();
    }

    /** Whether a file of a data directory is old data that a repair or a recovery has set aside. */
    public static boolean isCopy(Path file) {
        return Stream.of(PREFIX, BEFORE_RECOVERY)
                .anyMatch(file.getFileName().toString()::startsWith);
    }
}
