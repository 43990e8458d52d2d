package io.trireme.store.ratis.rows;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.store.Bytes;
import io.trireme.store.ratis.config.StoreLimits;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.FlushOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;

/** The reads and compactions that the options cause. */
final class RocksOptionsTest {
    private static final int ROWS = 20_000;

    private RocksOptions options;
    private WriteOptions unlogged;
    private RocksDB db;

    @BeforeEach
    void openWithOneFile(@TempDir Path directory) throws RocksDBException {
        RocksDB.loadLibrary();
        options = new RocksOptions(StoreLimits.DEFAULT);
        unlogged = new WriteOptions().setDisableWAL(true);
        db = RocksDB.open(options.get(), directory.toString());
        put(0, ROWS);
        flush();
    }

    @AfterEach
    void close() {
        db.close();
        unlogged.close();
        options.close();
    }

    @Test
    void deletionsAmongWritesWaitForTheUsualCompaction() throws RocksDBException {
        delete(0, ROWS);
        put(ROWS, ROWS + ROWS / 2);

        flush();

        assertEquals(ROWS, deletionsInFiles());
    }

    @Test
    void deletionsAloneFreeTheirSpaceAtOnce() throws RocksDBException {
        delete(0, ROWS - 1);

        flush();

        assertEquals(
                1,
                db.getLiveFilesMetaData().stream().mapToLong(LiveFileMetaData::numEntries).sum());
    }

    @Test
    void seekBehindALargeValueDoesNotReadIt() throws RocksDBException {
        byte[] large = new byte[500 << 10];
        new Random(1).nextBytes(large);
        db.put(unlogged, Bytes.utf8("k/registry/core/secrets/a").array(), large);
        db.put(unlogged, Bytes.utf8("m").array(), new byte[16]);
        flush();
        db.setPerfLevel(PerfLevel.ENABLE_COUNT);
        db.getPerfContext().reset();

        try (var iterator = db.newIterator()) {
            iterator.seek(Bytes.utf8("k/trireme/").array());
        }

        long readBytes = db.getPerfContext().getBlockReadByte();
        assertTrue(readBytes > 0 && readBytes < large.length, readBytes + " bytes were read");
    }

    private void put(int from, int to) throws RocksDBException {
        for (int i = from; i < to; i++) {
            db.put(unlogged, row(i), new byte[16]);
        }
    }

    private void delete(int from, int to) throws RocksDBException {
        for (int i = from; i < to; i++) {
            db.delete(unlogged, row(i));
        }
    }

    private static byte[] row(int number) {
        return Bytes.utf8("e" + (1_000_000 + number)).array();
    }

    /** Also waits for the compactions that the new file triggers. */
    private void flush() throws RocksDBException {
        try (var wait = new FlushOptions()) {
            db.flush(wait);
        }
        await().atMost(Duration.ofMinutes(1))
                .until(() ->
                        db.getLongProperty("rocksdb.compaction-pending") == 0
                                && db.getLongProperty("rocksdb.num-running-compactions") == 0);
    }

    private long deletionsInFiles() {
        return db.getLiveFilesMetaData().stream().mapToLong(LiveFileMetaData::numDeletions).sum();
    }
}
