package io.trireme.operations.recovery;

import io.trireme.api.text.Sha256;
import io.trireme.common.io.Durable;
import io.trireme.config.ServerConfig;
import io.trireme.config.pki.DurableFile;
import io.trireme.config.pki.PrivateFolder;
import io.trireme.config.store.StoreSettings;
import io.trireme.store.Revision;
import io.trireme.store.backup.BackupSummary;
import io.trireme.store.ratis.RestoredMember;
import io.trireme.store.ratis.SurvivingMember;
import io.trireme.store.ratis.files.DamagedData;
import io.trireme.store.ratis.files.DataDisk;
import io.trireme.store.ratis.files.DataFolder;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Replaces a stopped server's store by a copy that belongs to a new cluster. All of it happens
 * inside the data directory, which may be a mount point.
 *
 * <ol>
 *   <li>{@link #prepare} builds the new store in {@code recovering/ID}. The old one still works.
 *   <li>The caller writes the configuration with the new cluster id, which commits the change.
 *   <li>{@link #finish} exchanges the files, and can be repeated after a crash.
 * </ol>
 *
 * <p>No server starts between the last two steps: the file {@code member} names the old cluster
 * until it leaves first, and the new one arrives last.
 */
public record StoreReplacement(ServerConfig recovered) {
    private static final String WORK = "recovering";
    private static final String IDENTITY = "member";

    /** The directory that has the old data afterwards. {@code store recover} accepts it. */
    public Path kept() {
        return recovered.dataDir().resolve(DamagedData.BEFORE_RECOVERY + shortId());
    }

    /** Whether the new store is complete, and {@link #finish} has not completed. */
    public boolean isUnfinished() {
        return Files.isDirectory(built());
    }

    /** A test of the recovered data, as a backup file. It fails if they must not be used. */
    public interface Check {
        void run(Path backup) throws IOException;
    }

    /**
     * Builds the new store from the old one's state and the rest of its log.
     *
     * @param revisionGap the distance to the new cluster's first revision
     */
    public BackupSummary prepare(
            SurvivingMember survivor, long revisionGap, Instant now, Check check)
            throws IOException {
        discard();
        try {
            requireSpace(survivor.content());
            PrivateFolder.make(work());
            Path backup = work().resolve("backup");
            BackupSummary summary = survivor.backup(work().resolve("state"), backup, now).backup();
            check.run(backup);
            RestoredMember.make(
                    StoreSettings.of(recovered).withDataFolder(built()),
                    backup,
                    new Revision(summary.revision().value() + revisionGap));
            var replaced =
                    new ArrayList<>(
                            DataFolder.existing(recovered.dataDir()).record().replacedClusterIds());
            replaced.add(summary.origin().clusterId());
            DataFolder.existing(built()).update(record -> record.replacing(replaced));
            Files.delete(backup);
            try (var files = Files.walk(work())) {
                for (Path file : files.toList()) {
                    DurableFile.copyOwner(recovered.dataDir(), file);
                }
            }
            return summary;
        } catch (IOException | RuntimeException e) {
            discard();
            throw e;
        }
    }

    private void requireSpace(SurvivingMember.Content content) throws IOException {
        long neededBytes = 2 * (content.stateBytes() + content.logBytes());
        long freeBytes = DataDisk.space(recovered.dataDir()).freeBytes();
        if (freeBytes < neededBytes) {
            throw new IOException(
                    "the recovery needs at least %d MiB in %s, and %d MiB are free; nothing was changed, so free some space and run it again"
                            .formatted(
                                    (neededBytes >> 20) + 1, recovered.dataDir(), freeBytes >> 20));
        }
    }

    /** Sets the old store aside, and puts the new one in its place. */
    public void finish() throws IOException {
        Path data = recovered.dataDir();
        if (Files.notExists(kept())) {
            Path old = work().resolve("old");
            PrivateFolder.make(old);
            DurableFile.copyOwner(data, old);
            moveAll(identityFirst(data), old);
            move(old, kept());
        }
        moveAll(identityFirst(built()).reversed(), data);
        discard();
    }

    private static List<Path> identityFirst(Path directory) throws IOException {
        try (var files = Files.list(directory)) {
            return files.filter(file ->
                            !DamagedData.isCopy(file)
                                    && !file.endsWith(WORK)
                                    && !file.endsWith("lost+found"))
                    .sorted(Comparator.comparing(file -> !file.endsWith(IDENTITY)))
                    .toList();
        }
    }

    private static void moveAll(List<Path> files, Path directory) throws IOException {
        for (Path file : files) {
            move(file, directory.resolve(file.getFileName()));
        }
    }

    private static void move(Path source, Path target) throws IOException {
        Files.move(source, target, StandardCopyOption.ATOMIC_MOVE);
        Durable.sync(target.getParent());
        Durable.sync(source.getParent());
    }

    private void discard() throws IOException {
        if (Files.exists(work())) {
            PrivateFolder.delete(work());
        }
    }

    private Path work() {
        return recovered.dataDir().resolve(WORK);
    }

    private Path built() {
        return work().resolve(shortId());
    }

    private String shortId() {
        return Sha256.hex(recovered.clusterId()).substring(0, 8);
    }
}
