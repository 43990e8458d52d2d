package io.trireme.protection.archive;

import io.trireme.store.Bytes;
import io.trireme.store.KeyValue;
import io.trireme.store.LeaseId;
import io.trireme.store.core.ByteReader;
import io.trireme.store.core.ByteWriter;

import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The last change of each key, to lay over a backup. Values wait in a file. One thread. */
final class Overlay implements AutoCloseable {
    private record Place(long offset, int sizeBytes) {}

    private static final Place DELETED = new Place(0, 0);

    private final NavigableMap<Bytes, Place> places = new TreeMap<>();
    private final Map<LeaseId, Long> leases = new HashMap<>();
    private final FileChannel values;

    Overlay(Path directory) throws IOException {
        values =
                FileChannel.open(
                        Files.createTempFile(directory, "values", ".part"),
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE);
    }

    void add(ArchivedChange archived) throws IOException {
        if (archived.change().entry().isEmpty()) {
            places.put(archived.change().key(), DELETED);
            return;
        }
        KeyValue entry = archived.change().entry().get();
        var out = new ByteWriter(entry.value().sizeBytes() + 48);
        ArchivedChange.writeEntry(out, entry);
        var bytes = ByteBuffer.wrap(out.toBytes().array());
        places.put(entry.key(), new Place(values.position(), bytes.remaining()));
        while (bytes.hasRemaining()) {
            values.write(bytes);
        }
        if (!entry.lease().equals(LeaseId.NONE)) {
            leases.put(entry.lease(), archived.leaseSeconds());
        }
    }

    int size() {
        return places.size();
    }

    /** The TTL in seconds of each lease that the changes name. */
    Map<LeaseId, Long> leases() {
        return leases;
    }

    /** Takes the backup's next entry, and passes on what the state has up to its key. */
    void merge(KeyValue old, Consumer<KeyValue> out) {
        boolean changed = places.containsKey(old.key());
        drain(places.headMap(old.key(), true), out);
        if (!changed) {
            out.accept(old);
        }
    }

    /** Passes on the entries after the backup's last key. */
    void finish(Consumer<KeyValue> out) {
        drain(places, out);
    }

    private void drain(NavigableMap<Bytes, Place> due, Consumer<KeyValue> out) {
        for (var next = due.pollFirstEntry(); next != null; next = due.pollFirstEntry()) {
            if (!next.getValue().equals(DELETED)) {
                out.accept(
                        ArchivedChange.readEntry(
                                new ByteReader(read(next.getValue())), next.getKey()));
            }
        }
    }

    private Bytes read(Place place) {
        var bytes = ByteBuffer.allocate(place.sizeBytes);
        try {
            while (bytes.hasRemaining()) {
                if (values.read(bytes, place.offset + bytes.position()) < 0) {
                    throw new EOFException("a temporary file was cut");
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Bytes.wrap(bytes.array());
    }

    @Override
    public void close() throws IOException {
        values.close();
    }
}
