package io.trireme.store.ratis;

import io.trireme.store.Bytes;
import io.trireme.store.KeyValue;
import io.trireme.store.LeaseId;
import io.trireme.store.Revision;
import io.trireme.store.StoreHistory;
import io.trireme.store.backup.BackupReader;
import io.trireme.store.backup.BackupSummary;
import io.trireme.store.core.Ancestors;
import io.trireme.store.core.AuthRows;
import io.trireme.store.core.PendingRows;
import io.trireme.store.core.RowView;
import io.trireme.store.core.StateSeed;
import io.trireme.store.core.VersionRow;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.files.DataFolderException;
import io.trireme.store.ratis.files.Snapshots;
import io.trireme.store.ratis.rows.Applied;
import io.trireme.store.ratis.rows.RocksRows;

import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.StorageImplUtils;
import org.apache.ratis.util.SizeInBytes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Creates a member's data directory from a backup. The backup becomes a checkpoint, and the log
 * looks as if it had been purged up to it. A member that joins later with an empty directory
 * therefore receives the checkpoint too, and never a log without the state before it.
 *
 * <p>All members of the new group must be restored from the same file with the same first revision.
 * Members that were not detect it when they compare their hashes.
 */
public final class RestoredMember {
    /** The checkpoint's term and index; the log continues after it. */
    private static final TermIndex BASE = TermIndex.valueOf(1, 1);

    private static final int BATCH_BYTES = 4 << 20;

    private final StoreConfig config;
    private final DataFolder folder;

    /** Present for a drill. */
    private final Optional<Function<KeyValue, Optional<KeyValue>>> filter;

    /**
     * @param config with the temporary directory as its data directory
     */
    private RestoredMember(
            StoreConfig config, Optional<Function<KeyValue, Optional<KeyValue>>> filter) {
        this.filter = filter;
        this.config = config;
        this.folder = DataFolder.open(config);
    }

    /**
     * Creates a member's data directory, which must be missing or empty. It is built in the sibling
     * directory {@code NAME.restoring}, and renamed when complete.
     *
     * @param file the backup, which is verified in full while it is read
     * @param first the store's first revision; older ones are treated as compacted. It must exceed
     *     every revision that the old cluster reached after the backup, or clients could be misled
     * @return a summary of the backup
     * @throws io.trireme.store.backup.BackupFileException if the file is not a complete backup
     * @throws DataFolderException if the directory is not empty, or an earlier restore did not
     *     finish
     */
    public static BackupSummary make(StoreConfig config, Path file, Revision first)
            throws IOException {
        return make(config, file, first, Optional.empty());
    }

    /**
     * As above, but a drill changes or leaves out some entries. Its cluster records no ancestors,
     * so no server or node takes it for the successor of its own.
     *
     * @param filter a drill's; it must be the same on all members, and must not change an entry's
     *     key
     */
    public static BackupSummary make(
            StoreConfig config,
            Path file,
            Revision first,
            Optional<Function<KeyValue, Optional<KeyValue>>> filter)
            throws IOException {
        Path target = config.dataFolder().toAbsolutePath();
        requireFree(target);
        Path building = target.resolveSibling(target.getFileName() + ".restoring");
        if (Files.exists(building)) {
            throw new DataFolderException(
                    building + " is left from a restore that did not finish; delete it first");
        }
        BackupSummary summary;
        try {
            summary = new RestoredMember(config.withDataFolder(building), filter).fill(file, first);
            Files.deleteIfExists(target);
            DataFolder.publish(building, target);
        } catch (IOException | RuntimeException | Error e) {
            DataFolder.deleteTree(building);
            throw e;
        }
        return summary;
    }

    private static void requireFree(Path target) throws IOException {
        if (!DataFolder.list(target).isEmpty()) {
            throw new DataFolderException(
                    "data directory "
                            + target
                            + " is not empty; a restore needs an empty or missing one");
        }
    }

    private BackupSummary fill(Path file, Revision first) throws IOException {
        Path group = folder.log(config.clusterId());
        try (RaftStorage storage =
                StorageImplUtils.newRaftStorage(
                        group.toFile(),
                        SizeInBytes.ZERO,
                        RaftStorage.StartupOption.FORMAT,
                        CorruptionPolicy.EXCEPTION)) {
            storage.initialize();
            // The checkpoint is of this term, so a vote for an earlier one would be a step back.
            storage.getMetadataFile()
                    .persist(
                            RaftStorageMetadata.valueOf(
                                    BASE.getTerm(),
                                    RaftStorageMetadata.getDefault().getVotedFor()));
            var snapshots = new Snapshots();
            snapshots.init(storage);
            return fill(snapshots, file, first);
        }
    }

    /** Builds the rows in a separate directory; a member without rows loads the checkpoint. */
    private BackupSummary fill(Snapshots snapshots, Path file, Revision first) throws IOException {
        BackupSummary summary;
        try (var rows = RocksRows.open(folder.stateNew(), folder.library(), config.limits())) {
            var seed = new Seed(rows);
            summary = BackupReader.read(file, seed);
            seed.finish(summary, first);
            folder.recordVersion(summary.clusterVersion());
            Path checkpoint = snapshots.begin();
            rows.checkpoint(checkpoint);
            snapshots.finish(checkpoint, BASE);
        }
        DataFolder.deleteTree(folder.stateNew());
        return summary;
    }

    /** Gathers rows into batches, so that memory stays bounded. */
    private final class Seed implements BackupReader.Content {
        private final RocksRows rows;
        private final StateSeed seed = new StateSeed();
        private PendingRows batch;
        private Bytes ancestors = Bytes.EMPTY;

        /** Part of the state hash, so that members notice if only some of them were filtered. */
        private long filtered;

        Seed(RocksRows rows) {
            this.rows = rows;
            begin();
        }

        @Override
        public void lease(LeaseId id, long ttlSeconds) {
            put(rows -> seed.putLease(rows, id, ttlSeconds));
        }

        @Override
        public void auth(AuthRows.SavedRow saved) {
            put(rows -> seed.putAuth(rows, saved));
        }

        @Override
        public void key(KeyValue entry) {
            Optional<KeyValue> kept = filter.orElse(Optional::of).apply(entry);
            if (!kept.equals(Optional.of(entry))) {
                filtered++;
            }
            kept.ifPresent(one -> put(rows -> seed.putKey(rows, one)));
            if (entry.key().equals(StoreHistory.ANCESTORS_KEY)) {
                ancestors = entry.value();
            }
        }

        void finish(BackupSummary summary, Revision first) {
            if (summary.revision().isAfter(first)) {
                throw new IllegalArgumentException(
                        "the first revision %s is below the backup's %s"
                                .formatted(first, summary.revision()));
            }
            long hash = HexFormat.fromHexDigitsToLong(summary.sha256().substring(0, 16)) + filtered;
            put(rows -> VersionRow.seed(rows, summary.clusterVersion()));
            put(rows -> seed.putHead(rows, first, hash));
            if (filter.isEmpty()) {
                Ancestors.seed(batch, config.clusterId(), summary.origin().clusterId(), ancestors);
            }
            batch.put(Applied.ROW, Applied.encode(BASE));
            write();
        }

        private void put(Consumer<PendingRows> change) {
            change.accept(batch);
            if (batch.changedBytes() >= BATCH_BYTES) {
                write();
            }
        }

        private void write() {
            rows.write(batch);
            begin();
        }

        /** Seeds read nothing back, so their underlying view may be closed. */
        private void begin() {
            try (RowView view = rows.view()) {
                batch = new PendingRows(view);
            }
        }
    }
}
