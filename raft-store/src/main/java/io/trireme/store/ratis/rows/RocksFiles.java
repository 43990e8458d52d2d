package io.trireme.store.ratis.rows;

import io.trireme.store.Bytes;
import io.trireme.store.ratis.config.StoreLimits;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.files.DataFolderException;
import io.trireme.store.ratis.files.RocksManifest;
import io.trireme.store.ratis.files.Snapshots;

import org.apache.ratis.server.protocol.TermIndex;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Checks every checksum in folders of RocksDB, and changes nothing in them. */
public final class RocksFiles implements AutoCloseable {
    private final RocksOptions options;

    /** The verified tables, by file name. */
    private final Map<Path, Path> verified = new HashMap<>();

    /**
     * @param library where RocksDB's native code is unpacked, if it was not loaded yet
     */
    public RocksFiles(Path library, StoreLimits limits) {
        RocksRows.loadLibrary(library);
        this.options = new RocksOptions(limits);
    }

    /**
     * @return the index of the last entry that {@link RocksRows} will find there, or -1
     * @throws DataFolderException if a file is damaged or missing
     */
    public long checkState(Path state) throws IOException {
        return wasMade(state) && !RocksManifest.isTorn(state)
                ? check("state", state).map(TermIndex::getIndex).orElse(-1L)
                : -1;
    }

    /**
     * @throws DataFolderException if a file is damaged or missing
     */
    public void checkCheckpoint(Path checkpoint) {
        // Of a torn MANIFEST RocksDB makes an earlier moment.
        if (!check("checkpoint", checkpoint).equals(Optional.of(Snapshots.entryOf(checkpoint)))) {
            throw new DataFolderException(
                    "the checkpoint in %s is damaged: its MANIFEST does not match its log index"
                            .formatted(checkpoint));
        }
    }

    /** A crash in the very first start leaves neither rows nor the file that names them. */
    private static boolean wasMade(Path state) throws IOException {
        return DataFolder.list(state).stream()
                .map(file -> file.getFileName().toString())
                .anyMatch(name -> name.equals("CURRENT") || name.endsWith(".sst"));
    }

    private Optional<TermIndex> check(String what, Path folder) {
        try (RocksDB rows = RocksDB.openReadOnly(options.get(), folder.toString())) {
            for (var table : rows.getLiveFilesMetaData()) {
                verify(Path.of(table.path(), table.fileName()));
            }
            return rows.get(RocksRows.UNFINISHED.array()) != null
                    ? Optional.empty()
                    : Applied.decode(
                            Optional.ofNullable(rows.get(Applied.ROW.array())).map(Bytes::wrap));
        } catch (RocksDBException | IOException e) {
            throw new DataFolderException(
                    "the %s in %s is damaged: %s".formatted(what, folder, e.getMessage()), e);
        }
    }

    /** Most tables of a checkpoint are hard links to those of the state, and are read only once. */
    private void verify(Path table) throws RocksDBException, IOException {
        Path known = verified.get(table.getFileName());
        if (known != null && Files.isSameFile(known, table)) {
            return;
        }
        try (var reader = new SstFileReader(options.get())) {
            reader.open(table.toString());
            reader.verifyChecksum();
        }
        verified.put(table.getFileName(), table);
    }

    @Override
    public void close() {
        options.close();
    }
}
