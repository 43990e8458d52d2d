package io.trireme.store.ratis.rows;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.store.Bytes;
import io.trireme.store.core.PendingRows;
import io.trireme.store.core.RowView;
import io.trireme.store.ratis.config.StoreLimits;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;

class RocksRowsTest {
    private static final int ROWS = 4_000;
    private static final int ROW_BYTES = 4 << 10;

    @TempDir private Path folder;

    @Test
    void aRowIsInTheFilesOnlyAfterAFlush() {
        try (var rows = open("state")) {
            write(rows, changes -> changes.put(row(1), row(2)));
            assertEquals(Optional.empty(), rows.readOnly(folder.resolve("state"), row(1)));

            rows.flush();

            assertEquals(Optional.of(row(2)), rows.readOnly(folder.resolve("state"), row(1)));
        }
    }

    /** Nothing else is written, so only the deletions themselves can make RocksDB clean up. */
    @Test
    void deletedRowsLeaveTheDiskByThemselves() {
        var random = new SplittableRandom(1);
        try (var rows = open("state")) {
            for (int i = 0; i < ROWS; i++) {
                byte[] value = new byte[ROW_BYTES];
                random.nextBytes(value);
                Bytes row = row(i);
                write(rows, changes -> changes.put(row, Bytes.wrap(value)));
            }
            // A checkpoint flushes, as it does each 20,000 entries.
            rows.checkpoint(folder.resolve("full"));
            assertTrue(rows.sizeBytes() >= (long) ROWS * ROW_BYTES);
            for (int i = 0; i < ROWS; i++) {
                Bytes row = row(i);
                write(rows, changes -> changes.delete(row));
            }
            rows.checkpoint(folder.resolve("empty"));
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> rows.sizeBytes() < (long) ROWS * ROW_BYTES / 8);
        }
    }

    @Test
    void everyViewKeepsItsRowsWhateverOthersReadAndWrite() {
        record Reader(RowView view, TreeMap<Bytes, Bytes> expected) {}
        var random = new SplittableRandom(2);
        var model = new TreeMap<Bytes, Bytes>();
        var readers = new ArrayList<Reader>();
        try (var rows = open("state")) {
            try {
                for (int step = 0; step < 20_000; step++) {
                    Bytes changed = row(random.nextInt(12));
                    switch (random.nextInt(8)) {
                        case 0 -> {
                            byte[] value = new byte[random.nextBoolean() ? 8 : 10_000];
                            random.nextBytes(value);
                            model.put(changed, Bytes.wrap(value));
                            write(rows, changes -> changes.put(changed, Bytes.wrap(value)));
                        }
                        case 1 -> {
                            model.remove(changed);
                            write(rows, changes -> changes.delete(changed));
                        }
                        default -> {}
                    }
                    readers.add(new Reader(rows.view(), new TreeMap<>(model)));
                    Reader reader = readers.get(random.nextInt(readers.size()));
                    int first = random.nextInt(12);
                    Bytes from = row(first);
                    Bytes to = row(first + 1 + random.nextInt(2));
                    assertEquals(
                            Optional.ofNullable(reader.expected.get(from)), reader.view.find(from));
                    assertEquals(reader.expected.subMap(from, to), scan(reader.view, from, to));
                    if (readers.size() > 5) {
                        readers.remove(random.nextInt(readers.size())).view.close();
                    }
                }
            } finally {
                readers.forEach(reader -> reader.view.close());
            }
        }
    }

    @Test
    void aConcurrentReaderSeesWholeWrites() throws Exception {
        try (var rows = open("state")) {
            var writer =
                    new FutureTask<Void>(
                            () -> {
                                for (int i = 0; i < 20_000; i++) {
                                    Bytes value = row(i);
                                    write(
                                            rows,
                                            changes -> {
                                                changes.put(row(0), value);
                                                changes.put(row(1), value);
                                            });
                                }
                            },
                            null);
            Thread.ofPlatform().start(writer);
            do {
                try (RowView view = rows.view()) {
                    assertEquals(
                            scan(view, row(1), row(2)).get(row(1)), view.find(row(0)).orElse(null));
                }
            } while (!writer.isDone());
            writer.get();
        }
    }

    @Test
    void nothingThatWasReadOutlivesAReplacement() {
        try (var rows = open("state");
                var other = open("other")) {
            write(other, changes -> changes.put(row(0), row(7)));
            other.checkpoint(folder.resolve("fresh"));
            try (RowView view = rows.view()) {
                assertEquals(Optional.empty(), view.find(row(0)));
                assertEquals(Map.of(), scan(view, row(0), row(1)));
            }

            rows.replace(folder.resolve("fresh"));

            try (RowView view = rows.view()) {
                assertEquals(Optional.of(row(7)), view.find(row(0)));
                assertEquals(Map.of(row(0), row(7)), scan(view, row(0), row(1)));
            }
        }
    }

    private RocksRows open(String name) {
        return RocksRows.open(folder.resolve(name), folder.resolve("native"), StoreLimits.DEFAULT);
    }

    private static Map<Bytes, Bytes> scan(RowView view, Bytes from, Bytes to) {
        var found = new TreeMap<Bytes, Bytes>();
        try (var cursor = view.scan(from, to)) {
            while (cursor.next()) {
                found.put(cursor.row(), cursor.value());
            }
        }
        return found;
    }

    private static Bytes row(int number) {
        return Bytes.utf8("k%08d".formatted(number));
    }

    private static void write(RocksRows rows, Consumer<PendingRows> change) {
        try (RowView view = rows.view()) {
            var changes = new PendingRows(view);
            change.accept(changes);
            rows.write(changes);
        }
    }
}
