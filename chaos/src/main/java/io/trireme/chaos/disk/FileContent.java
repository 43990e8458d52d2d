package io.trireme.chaos.disk;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A file's bytes as readers see them, as they were last synced, and the changes in between. */
final class FileContent {
    static final int PAGE_BYTES = 4096;
    private static final byte[] ZEROS = new byte[PAGE_BYTES];

    private final Version visible = new Version();
    private final Version synced = new Version();
    private final List<Consumer<Version>> unsynced = new ArrayList<>();

    /** Pages are immutable, so that versions can share them. */
    private static final class Version {
        final NavigableMap<Long, byte[]> pages = new TreeMap<>();
        long length;

        byte[] pageAt(long position) {
            return pages.getOrDefault(position / PAGE_BYTES, ZEROS);
        }

        void resize(long newLength) {
            byte[] last = pageAt(newLength).clone();
            Arrays.fill(last, (int) (newLength % PAGE_BYTES), PAGE_BYTES, (byte) 0);
            pages.tailMap(newLength / PAGE_BYTES).clear();
            pages.put(newLength / PAGE_BYTES, last);
            length = newLength;
        }
    }

    long length() {
        return visible.length;
    }

    void read(long offset, int count, ByteBuffer target) {
        long end = Math.min(offset + count, visible.length);
        long position = offset;
        while (position < end) {
            int start = (int) (position % PAGE_BYTES);
            int part = (int) Math.min(PAGE_BYTES - start, end - position);
            target.put(visible.pageAt(position), start, part);
            position += part;
        }
    }

    /** Each page and the new length are separate changes. */
    void write(long offset, ByteBuffer source) {
        long end = offset + source.remaining();
        while (source.hasRemaining()) {
            long position = end - source.remaining();
            int start = (int) (position % PAGE_BYTES);
            byte[] page = visible.pageAt(position).clone();
            source.get(page, start, Math.min(PAGE_BYTES - start, source.remaining()));
            change(version -> version.pages.put(position / PAGE_BYTES, page));
        }
        if (end > visible.length) {
            change(version -> version.length = Math.max(version.length, end));
        }
    }

    void resize(long length) {
        change(version -> version.resize(length));
    }

    private void change(Consumer<Version> change) {
        change.accept(visible);
        unsynced.add(change);
    }

    void sync() {
        unsynced.forEach(change -> change.accept(synced));
        unsynced.clear();
    }

    void losePower(BooleanSupplier survives) {
        unsynced.removeIf(_ -> !survives.getAsBoolean());
        sync();
        synced.resize(synced.length);
        visible.pages.clear();
        visible.pages.putAll(synced.pages);
        visible.length = synced.length;
    }
}
