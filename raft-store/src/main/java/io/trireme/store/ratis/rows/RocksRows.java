package io.trireme.store.ratis.rows;

import io.trireme.common.io.Durable;
import io.trireme.store.Bytes;
import io.trireme.store.core.Invariant;
import io.trireme.store.core.PendingRows;
import io.trireme.store.core.RowKeys;
import io.trireme.store.core.RowView;
import io.trireme.store.core.Rows;
import io.trireme.store.ratis.config.StoreLimits;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.files.DataFolderException;
import io.trireme.store.ratis.files.RocksManifest;

import org.rocksdb.Checkpoint;
import org.rocksdb.FlushOptions;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;

/**
 * Rows in RocksDB, in one column family, without its write-ahead log.
 *
 * <p>Views share a lock; {@link #replace} and {@link #close} take it alone, so a view never meets a
 * closed database. Rows of one {@link #write} become durable together and in the order of writes:
 * after a crash the rows are those of some earlier moment.
 *
 * <p>An entry of the log may come in parts, each a write of its own. Until the last is written,
 * views show the rows before the first, and no checkpoint is made. Rows that a crash left in
 * between are thrown away by the next start, which goes on from the member's newest checkpoint.
 */
public final class RocksRows implements Rows, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RocksRows.class);

    /** There from the first part of an entry until the last. */
    static final Bytes UNFINISHED = RowKeys.own("unfinished");

    private final Path folder;
    private final RocksOptions options;
    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();

    /**
     * Held while parts of an entry are written, and by who needs whole ones; after {@link #lock}.
     */
    private final ReentrantLock whole = new ReentrantLock();

    /** Whether an entry was given up between its parts. Guarded by {@link #whole}. */
    private boolean torn;

    private RocksDB db;
    private VisibleRows visible;

    private final FileRewrite rewrite = new FileRewrite();

    private RocksRows(Path folder, StoreLimits limits) {
        this.folder = folder;
        this.options = new RocksOptions(limits);
    }

    /**
     * Opens the rows of a folder, which is written to from then on; {@link RocksFiles} checks one.
     *
     * @param library where RocksDB's native code is unpacked, if it was not loaded yet
     * @throws DataFolderException if it is in use, or damage keeps it from being opened
     */
    public static RocksRows open(Path folder, Path library, StoreLimits limits) {
        loadLibrary(library);
        var rows = new RocksRows(folder, limits);
        try {
            rows.discardIfTorn();
            Files.createDirectories(folder);
            rows.use(RocksDB.open(rows.options.get(), folder.toString()));
            rows.throwAwayUnfinished();
            return rows;
        } catch (IOException e) {
            rows.options.close();
            throw new UncheckedIOException(e);
        } catch (RocksDBException e) {
            rows.options.close();
            throw rows.unusable(e);
        }
    }

    /**
     * Loads a package's library from {@code java.library.path}. Otherwise it is unpacked under one
     * name in a directory of ours: RocksDB's default is a new file in the system's temporary
     * directory, which stays there when the process is killed.
     */
    static void loadLibrary(Path library) {
        try {
            Files.createDirectories(library);
            NativeLibraryLoader.getInstance().loadLibrary(library.toString());
            RocksDB.loadLibrary();
        } catch (IOException e) {
            throw new UncheckedIOException("RocksDB cannot be unpacked into " + library, e);
        } catch (UnsatisfiedLinkError e) {
            throw new UncheckedIOException(
                    "cannot load RocksDB from %s: %s; if that file system is mounted noexec, run Trireme from a package"
                            .formatted(library, e.getMessage()),
                    new IOException(e));
        }
    }

    private RocksDB openChecked() {
        RocksDB opened = null;
        try {
            opened = RocksDB.open(options.get(), folder.toString());
            opened.verifyChecksum();
            return opened;
        } catch (RocksDBException e) {
            if (opened != null) {
                opened.close();
            }
            throw unusable(e);
        }
    }

    private DataFolderException unusable(RocksDBException cause) {
        return new DataFolderException(
                "the state in " + folder + " is damaged or in use: " + cause.getMessage(), cause);
    }

    /** Also deletes the old rows of an interrupted {@link #replace}. */
    private void discardIfTorn() throws IOException {
        if (Files.exists(discarded())) {
            deleteDiscarded();
        }
        if (RocksManifest.isTorn(folder)) {
            LOG.atWarn()
                    .addKeyValue("folder", folder)
                    .log("a power cut tore RocksDB's manifest; rebuilding the state");
            Files.move(folder, discarded());
            deleteDiscarded();
        }
    }

    private Path discarded() {
        return folder.resolveSibling(folder.getFileName() + ".old");
    }

    /** Syncs the rename first, or a power cut could bring the rows back with files missing. */
    private void deleteDiscarded() throws IOException {
        Durable.sync(folder.getParent());
        DataFolder.deleteTree(discarded());
    }

    private void throwAwayUnfinished() throws IOException {
        boolean unfinished;
        try (RowView view = view()) {
            unfinished = view.find(UNFINISHED).isPresent();
        }
        if (unfinished) {
            LOG.atWarn()
                    .addKeyValue("folder", folder)
                    .log("a crash interrupted applying an entry; rebuilding the state");
            Path empty = folder.resolveSibling(folder.getFileName() + ".empty");
            Files.createDirectories(empty);
            replace(empty);
        }
    }

    /** Holds the shared lock, and so belongs to the thread that opened it. */
    @Override
    public RowView view() {
        return view(VisibleRows::retain);
    }

    private RowView view(Function<VisibleRows, ReadSnapshot> snapshot) {
        lock.readLock().lock();
        try {
            return new RocksView(snapshot.apply(visible()), lock.readLock()::unlock);
        } catch (RuntimeException e) {
            lock.readLock().unlock();
            throw e;
        }
    }

    @Override
    public void write(PendingRows changes) {
        lock.readLock().lock();
        try {
            visible().write(changes);
        } catch (RocksDBException e) {
            throw fault("write", e);
        } finally {
            lock.readLock().unlock();
        }
    }

    /**
     * An entry begins to be written in parts. Waits for who {@linkplain #requireWhole needs whole
     * ones}; the same thread ends it or gives it up.
     */
    void beginParts() {
        whole.lock();
        try {
            visible().freeze();
        } catch (RuntimeException e) {
            whole.unlock();
            throw e;
        }
    }

    /** The rows with all parts so far, for who writes them. */
    RowView writePart(PendingRows part) {
        part.put(UNFINISHED, Bytes.EMPTY);
        write(part);
        return view(VisibleRows::newest);
    }

    /** Writes the last part; all see the whole entry from now on. */
    void endParts(PendingRows last) {
        last.delete(UNFINISHED);
        write(last);
        visible.unfreeze();
        whole.unlock();
    }

    /** The last part will not come: views stay where they are, until the member stops. */
    void giveUpParts() {
        torn = true;
        whole.unlock();
    }

    /** Keeps entries whole until it is closed, by the same thread. */
    public interface Whole extends AutoCloseable {
        @Override
        void close();
    }

    /**
     * Waits until no entry is being written in parts, and keeps the next from being begun.
     *
     * @throws ClosedException if one was given up
     */
    public Whole requireWhole() {
        lock.readLock().lock();
        whole.lock();
        Whole held =
                () -> {
                    whole.unlock();
                    lock.readLock().unlock();
                };
        if (torn) {
            held.close();
            throw new ClosedException();
        }
        return held;
    }

    /** Makes a copy of the rows of this moment; what it holds is durable, here too. */
    public void checkpoint(Path target) {
        try (var _ = requireWhole();
                var checkpoint = Checkpoint.create(requireOpen())) {
            checkpoint.createCheckpoint(target.toString());
        } catch (RocksDBException e) {
            throw fault("checkpoint", e);
        }
    }

    /** Makes the rows of this moment durable. */
    public void flush() {
        try (var _ = requireWhole();
                var untilWritten = new FlushOptions()) {
            requireOpen().flush(untilWritten);
        } catch (RocksDBException e) {
            throw fault("flush", e);
        }
    }

    /**
     * Rewrites all files without the rows that are deleted or overwritten by the time of the call.
     *
     * @return false if {@link #replace} or {@link #close} cancelled it
     */
    public boolean rewriteFiles() throws InterruptedException {
        lock.readLock().lock();
        try {
            return rewrite.run(requireOpen());
        } catch (RocksDBException e) {
            throw fault("rewrite its files", e);
        } finally {
            lock.readLock().unlock();
        }
    }

    private void lockExclusively() {
        rewrite.suspend();
        lock.writeLock().lock();
        rewrite.allow();
    }

    /** One row of a checkpoint, which is opened for reading only. */
    public Optional<Bytes> readOnly(Path checkpoint, Bytes row) {
        try (RocksDB copy = RocksDB.openReadOnly(options.get(), checkpoint.toString())) {
            return Optional.ofNullable(copy.get(row.array())).map(Bytes::wrap);
        } catch (RocksDBException e) {
            throw new DataFolderException(
                    "the checkpoint in " + checkpoint + " is damaged: " + e.getMessage(), e);
        }
    }

    /** Puts another folder's rows in the place of these; waits until no view is open. */
    public void replace(Path fresh) {
        lockExclusively();
        try {
            closeDatabase();
            Files.move(folder, discarded());
            Files.move(fresh, folder);
            deleteDiscarded();
            use(openChecked());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot replace " + folder, e);
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** Bytes on disk and in memory buffers. */
    public long sizeBytes() {
        lock.readLock().lock();
        try {
            return db == null
                    ? 0
                    : db.getLongProperty("rocksdb.total-sst-files-size")
                            + db.getLongProperty("rocksdb.cur-size-all-mem-tables");
        } catch (RocksDBException e) {
            throw fault("size", e);
        } finally {
            lock.readLock().unlock();
        }
    }

    @Override
    public void close() {
        lockExclusively();
        try {
            if (db != null) {
                closeDatabase();
                options.close();
            }
        } finally {
            lock.writeLock().unlock();
        }
    }

    private void use(RocksDB opened) {
        db = opened;
        visible = new VisibleRows(opened);
    }

    private void closeDatabase() {
        visible().close();
        db.close();
        db = null;
    }

    private VisibleRows visible() {
        requireOpen();
        return visible;
    }

    private RocksDB requireOpen() {
        if (db == null) {
            throw new ClosedException();
        }
        return db;
    }

    static Invariant.BrokenInvariantException fault(String what, RocksDBException cause) {
        var fault =
                new Invariant.BrokenInvariantException(
                        "RocksDB failed to " + what + ": " + cause.getMessage());
        fault.initCause(cause);
        return fault;
    }

    /** The rows were closed, since the member stops. */
    public static final class ClosedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        ClosedException() {
            super("the member is stopped");
        }
    }
}
