package io.trireme.apiserver.registry.cache;

import io.trireme.store.Revision;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.Queue;
import java.util.SequencedMap;

/**
 * A server's cache of encoded events and objects, which watchers and reads share. Both count
 * against one budget. An entry is added on first use, and the oldest is evicted first.
 */
public final class Encodings {
    /** Watchers take events soon. The newest stays however large it is. */
    static final int EVENT_BYTES_MAX = 8 << 20;

    /** The approximate cost of an entry, without its bytes. */
    private static final int ENTRY_BYTES = 128;

    private final long bytesMax;

    // Guarded by this.
    private final Queue<OfEvent> events = new ArrayDeque<>();
    private final SequencedMap<Key, OfObject> objects = new LinkedHashMap<>();
    private long eventBytes;
    private long objectBytes;

    /**
     * @param bytesMax of events and objects together
     */
    Encodings(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    private record OfEvent(CacheEvent event, Object form, int sizeBytes) {}

    private record Key(Object form, String path) {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record OfObject(Revision revision, byte[] bytes) {
        int sizeBytes() {
            return bytes.length + ENTRY_BYTES;
        }
    }

    /**
     * Counts a new encoding of an event. The entry keeps the event on the heap, also after the
     * watch cache has dropped it, so an encoding never counts for less than the event's object.
     */
    synchronized void add(CacheEvent event, Object form, int encodedBytes) {
        int sizeBytes = Math.max(encodedBytes, event.sizeBytes()) + ENTRY_BYTES;
        events.add(new OfEvent(event, form, sizeBytes));
        eventBytes += sizeBytes;
        while (eventBytes > EVENT_BYTES_MAX && events.size() > 1) {
            var oldest = events.remove();
            eventBytes -= oldest.sizeBytes();
            oldest.event().forget(oldest.form());
        }
        makeRoom();
    }

    /**
     * The encoding of an object at exactly this revision, if it is cached.
     *
     * @param form equal for objects of one resource that are encoded in the same way
     * @param path identifies the object within its resource
     */
    public synchronized Optional<byte[]> find(Object form, String path, Revision revision) {
        return Optional.ofNullable(objects.get(new Key(form, path)))
                .filter(known -> known.revision().equals(revision))
                .map(OfObject::bytes);
    }

    /** Caches an object's encoding, unless that of a later revision is cached. */
    public synchronized void put(Object form, String path, Revision revision, byte[] bytes) {
        var key = new Key(form, path);
        var entry = new OfObject(revision, bytes);
        var known = objects.get(key);
        if (known != null && known.revision().isAfter(revision)) {
            return;
        }
        if (known != null) {
            objects.remove(key);
            objectBytes -= known.sizeBytes();
        }
        objects.put(key, entry);
        objectBytes += entry.sizeBytes();
        makeRoom();
    }

    private void makeRoom() {
        while (eventBytes + objectBytes > bytesMax && !objects.isEmpty()) {
            objectBytes -= objects.pollFirstEntry().getValue().sizeBytes();
        }
    }
}
