package io.trireme.store.ratis.rows;

import io.trireme.store.ratis.config.StoreLimits;

import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.IndexShorteningMode;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RateLimiter;
import org.rocksdb.TablePropertiesCollectorFactory;

import java.util.List;
import java.util.Objects;
import java.util.Properties;

/** How RocksDB holds the rows. Its objects live outside of the heap until this is closed. */
final class RocksOptions implements AutoCloseable {
    private static final int OPEN_FILES_MAX = 512;
    private static final int BLOCK_BYTES = 16 << 10;
    private static final int METADATA_BLOCK_BYTES = 4 << 10;
    private static final double FILTER_BITS_PER_KEY = 10;

    /**
     * What flushes and compactions write at most: enough for all that a member can apply, and no
     * more, since the log needs disk and processor, too.
     */
    private static final long WRITTEN_BYTES_PER_SECOND = 128 << 20;

    /** Of a write buffer, for a filter: most rows that are looked for are not in it. */
    private static final double WRITE_BUFFER_FILTER_RATIO = 0.01;

    /** A write waits when all are full; most of the time one or two are there. */
    private static final int WRITE_BUFFERS_MAX = 4;

    /**
     * Files that trigger a compaction, twice the default. A flushed file spans nearly all tables,
     * so compacting level 0 rewrites nearly all of the next level.
     */
    private static final int LEVEL_0_FILES = 8;

    /** Further files until writes are slowed, and until they stop: RocksDB's default margins. */
    private static final int LEVEL_0_SLOWDOWN_MARGIN = 16;

    private static final int LEVEL_0_STOP_MARGIN = 32;

    /**
     * No file has more on its way to the disk: what the log syncs stands behind it in the disk's
     * queue.
     */
    private static final long SYNC_BYTES = 1 << 20;

    /**
     * A file with this share of deletions is compacted at once, since few writes may follow that
     * would trigger it. Under steady writes about half of every file is deletions of history, and
     * compacting for those would rewrite the next level after each flush.
     */
    private static final double DELETIONS_RATIO = 0.95;

    /** Turns off the collector's other trigger, a run of neighbouring deletions. */
    private static final int NO_WINDOW = 0;

    /** RocksDB would make shards of 512 KiB, and reading one large value would empty a shard. */
    private static final int CACHE_SHARD_BITS = 3;

    private final LRUCache cache;
    private final BloomFilter filter = new BloomFilter(FILTER_BITS_PER_KEY);
    private final TablePropertiesCollectorFactory deletions =
            TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(
                    NO_WINDOW, NO_WINDOW, DELETIONS_RATIO);
    private final RateLimiter rate = new RateLimiter(WRITTEN_BYTES_PER_SECOND);
    private final Options options = withInsertHints();

    RocksOptions(StoreLimits limits) {
        this.cache = new LRUCache(limits.blockCacheBytes(), CACHE_SHARD_BITS);
        options.setTablePropertiesCollectorFactory(List.of(deletions));
        options.setCreateIfMissing(true)
                .setParanoidChecks(true)
                .setMaxOpenFiles(OPEN_FILES_MAX)
                .setMaxBackgroundJobs(2)
                .setRateLimiter(rate)
                .setBytesPerSync(SYNC_BYTES)
                .setStrictBytesPerSync(true)
                .setWriteBufferSize(limits.writeBufferBytes())
                .setMemtableWholeKeyFiltering(true)
                .setMemtablePrefixBloomSizeRatio(WRITE_BUFFER_FILTER_RATIO)
                .setMaxWriteBufferNumber(WRITE_BUFFERS_MAX)
                .setLevel0FileNumCompactionTrigger(LEVEL_0_FILES)
                .setLevel0SlowdownWritesTrigger(LEVEL_0_FILES + LEVEL_0_SLOWDOWN_MARGIN)
                .setLevel0StopWritesTrigger(LEVEL_0_FILES + LEVEL_0_STOP_MARGIN)
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                .setTableFormatConfig(table())
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(1 << 20)
                .setKeepLogFileNum(2)
                .setStatsDumpPeriodSec(0);
    }

    /**
     * An insert searches the write buffer from the last insert into the same table, which is a
     * row's first byte. Most tables grow at one place. The Java API has no setter for this option.
     */
    private static Options withInsertHints() {
        var properties = new Properties();
        properties.setProperty("memtable_insert_with_hint_prefix_extractor", "fixed:1");
        try (var database = new DBOptions();
                var family = ColumnFamilyOptions.getColumnFamilyOptionsFromProps(properties)) {
            return new Options(
                    database, Objects.requireNonNull(family, "RocksDB rejected insert hints"));
        }
    }

    private BlockBasedTableConfig table() {
        return new BlockBasedTableConfig()
                .setBlockCache(cache)
                .setCacheIndexAndFilterBlocks(true)
                .setPinL0FilterAndIndexBlocksInCache(true)
                // The filter of a large file alone would not fit into a part of the cache.
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                .setPartitionFilters(true)
                .setMetadataBlockSize(METADATA_BLOCK_BYTES)
                .setPinTopLevelIndexAndFilter(true)
                // With shortened keys, a seek just behind a large value would read that value.
                .setIndexShortening(IndexShorteningMode.kNoShortening)
                .setBlockSize(BLOCK_BYTES)
                .setFilterPolicy(filter)
                .setFormatVersion(5);
    }

    /** For opening a database; usable until this is closed. */
    Options get() {
        return options;
    }

    @Override
    public void close() {
        options.close();
        rate.close();
        deletions.close();
        filter.close();
        cache.close();
    }
}
