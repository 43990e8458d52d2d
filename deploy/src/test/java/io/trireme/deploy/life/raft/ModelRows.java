package io.trireme.deploy.life.raft;

import io.trireme.deploy.life.runtime.Replaces;
import io.trireme.deploy.life.runtime.Scheduler;
import io.trireme.store.Bytes;
import io.trireme.store.core.ByteReader;
import io.trireme.store.core.ByteWriter;
import io.trireme.store.core.PendingRows;
import io.trireme.store.core.RowCursor;
import io.trireme.store.core.RowView;
import io.trireme.store.core.Rows;
import io.trireme.store.memory.MapRows;
import io.trireme.store.ratis.config.StoreLimits;
import io.trireme.store.ratis.files.DataFolderException;
import io.trireme.store.ratis.rows.Applied;
import io.trireme.store.ratis.rows.RocksRows;

import org.apache.ratis.server.protocol.TermIndex;
import org.rocksdb.RocksDB;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.WeakHashMap;

/**
 * RocksDB as a map. As it has no write-ahead log there, only a clean stop or a checkpoint writes
 * its file.
 */
public final class ModelRows {
    static final String FILE = "rows";
    private static final String ROCKS = "io.trireme.store.ratis.rows.RocksRows";
    private static final String FILES = "io.trireme.store.ratis.rows.RocksFiles";
    private static final String ROWS = "io.trireme.store.core.Rows";
    private static final Map<Rows, Table> OPEN = new WeakHashMap<>();

    private record Table(Path folder, NavigableMap<Bytes, Bytes> rows) implements RowView {
        @Override
        public Optional<Bytes> find(Bytes row) {
            return Optional.ofNullable(rows.get(row));
        }

        @Override
        public RowCursor scan(Bytes from, Bytes to) {
            return MapRows.scan(rows, from, to);
        }

        @Override
        public void close() {}
    }

    private ModelRows() {}

    /** The constructors still create RocksDB's options. */
    @Replaces(ROCKS)
    public static void loadLibrary(Path library) {
        RocksDB.loadLibrary();
    }

    @Replaces(ROCKS)
    public static RocksRows open(Path folder, Path library, StoreLimits limits)
            throws IOException, ReflectiveOperationException {
        loadLibrary(library);
        var constructor = RocksRows.class.getDeclaredConstructor(Path.class, StoreLimits.class);
        constructor.setAccessible(true);
        RocksRows handle = constructor.newInstance(folder, limits);
        handle.close();
        OPEN.put(handle, load(Files.createDirectories(folder)));
        return handle;
    }

    @Replaces({ROCKS, ROWS})
    public static RowView view(Rows rows) {
        return rows instanceof RocksRows ? OPEN.get(rows) : rows.view();
    }

    @Replaces(ROCKS)
    public static void write(RocksRows rows, PendingRows changes) {
        MapRows.write(OPEN.get(rows).rows, changes.changes());
    }

    @Replaces(ROCKS)
    public static RocksRows.Whole requireWhole(RocksRows rows) {
        return () -> {};
    }

    @Replaces(ROCKS)
    public static void checkpoint(RocksRows rows, Path target) throws IOException {
        var out = new ByteWriter(1 << 16).writeSize(OPEN.get(rows).rows.size());
        OPEN.get(rows).rows.forEach((row, value) -> out.writeBytes(row).writeBytes(value));
        Files.write(
                Files.createDirectories(target).resolve(FILE),
                ModelLog.withChecksum(out.toBytes().array()));
    }

    @Replaces(ROCKS)
    public static Optional<Bytes> readOnly(RocksRows rows, Path checkpoint, Bytes row)
            throws IOException {
        return load(checkpoint).find(row);
    }

    @Replaces(ROCKS)
    public static void replace(RocksRows rows, Path fresh) throws IOException {
        Path folder = OPEN.get(rows).folder;
        Files.move(fresh.resolve(FILE), folder.resolve(FILE), StandardCopyOption.ATOMIC_MOVE);
        Files.delete(fresh);
        OPEN.put(rows, load(folder));
    }

    @Replaces(ROCKS)
    public static void close(RocksRows rows) {
        try {
            checkpoint(rows, OPEN.get(rows).folder);
        } catch (IOException e) {
            Scheduler.current().trace("the rows stay at their last flush: " + e.getMessage());
        }
    }

    @Replaces(FILES)
    public static boolean wasMade(Path state) {
        return Files.exists(state.resolve(FILE));
    }

    @Replaces(FILES)
    public static Optional<TermIndex> check(Object files, String what, Path folder)
            throws IOException {
        return Applied.read(load(folder));
    }

    private static Table load(Path folder) throws IOException {
        var table = new Table(folder, new TreeMap<>());
        if (wasMade(folder)) {
            byte[] bytes = Files.readAllBytes(folder.resolve(FILE));
            if (!Arrays.equals(
                    bytes,
                    ModelLog.withChecksum(Arrays.copyOf(bytes, bytes.length - Integer.BYTES)))) {
                throw new DataFolderException(
                        "the state in " + folder + " is damaged: checksum mismatch");
            }
            var in = new ByteReader(Bytes.wrap(bytes));
            for (long left = in.readSize(); left > 0; left--) {
                table.rows.put(in.readBytes(), in.readBytes());
            }
        }
        return table;
    }
}
