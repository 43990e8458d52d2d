package io.trireme.protection.importing;

import io.trireme.store.Bytes;
import io.trireme.store.KeyValue;
import io.trireme.store.LeaseId;
import io.trireme.store.Revision;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * An external merge sort by key, in which a later entry replaces an earlier one. Failures of the
 * disk are {@link UncheckedIOException}s. The owner of the directory deletes the files.
 */
final class SortedEntries {
    static final int RUN_BYTES = 24 << 20;

    private final Path directory;
    private final int runBytes;
    private final List<Path> runs = new ArrayList<>();
    private final TreeMap<Bytes, KeyValue> pending = new TreeMap<>();
    private long pendingBytes;

    /**
     * @param runBytes the memory to fill before a sorted run goes to a file
     */
    SortedEntries(Path directory, int runBytes) {
        this.directory = directory;
        this.runBytes = runBytes;
    }

    void add(KeyValue entry) {
        pending.put(entry.key(), entry);
        pendingBytes += entry.sizeBytes();
        if (pendingBytes >= runBytes) {
            flush();
        }
    }

    private void flush() {
        try {
            Path run = Files.createTempFile(directory, "sort-", "");
            try (var out =
                    new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(run)))) {
                out.writeInt(pending.size());
                for (KeyValue entry : pending.values()) {
                    write(out, entry.key());
                    write(out, entry.value());
                    out.writeLong(entry.created().value());
                    out.writeLong(entry.modified().value());
                    out.writeLong(entry.version());
                    out.writeLong(entry.lease().value());
                }
            }
            runs.add(run);
            pending.clear();
            pendingBytes = 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void write(DataOutputStream out, Bytes bytes) throws IOException {
        out.writeInt(bytes.sizeBytes());
        out.write(bytes.array());
    }

    /** Passes on the last entry of each key, in key order. */
    void forEach(Consumer<KeyValue> action) {
        flush();
        var open = new ArrayList<Run>();
        try {
            try {
                for (Path file : runs) {
                    open.add(new Run(file, open.size()));
                }
                merge(open, action);
            } finally {
                for (Run run : open) {
                    run.in.close();
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void merge(List<Run> open, Consumer<KeyValue> action) throws IOException {
        var heads =
                new PriorityQueue<>(
                        Comparator.comparing((Run run) -> run.key)
                                .thenComparingInt(run -> -run.number));
        for (Run run : open) {
            if (run.advance()) {
                heads.add(run);
            }
        }
        Bytes previous = null;
        while (!heads.isEmpty()) {
            Run run = heads.remove();
            KeyValue entry = run.readEntry();
            if (!entry.key().equals(previous)) {
                action.accept(entry);
            }
            previous = entry.key();
            if (run.advance()) {
                heads.add(run);
            }
        }
    }

    /** A file of sorted entries. Only its next key is in memory, because values may be large. */
    private static final class Run {
        private final DataInputStream in;
        private final int number;
        private int remaining;
        private Bytes key = Bytes.EMPTY;

        Run(Path file, int number) throws IOException {
            this.in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file)));
            this.number = number;
            this.remaining = in.readInt();
        }

        boolean advance() throws IOException {
            if (remaining == 0) {
                return false;
            }
            remaining--;
            key = readBytes();
            return true;
        }

        KeyValue readEntry() throws IOException {
            return new KeyValue(
                    key,
                    readBytes(),
                    new Revision(in.readLong()),
                    new Revision(in.readLong()),
                    in.readLong(),
                    new LeaseId(in.readLong()));
        }

        private Bytes readBytes() throws IOException {
            byte[] bytes = new byte[in.readInt()];
            in.readFully(bytes);
            return Bytes.wrap(bytes);
        }
    }
}
