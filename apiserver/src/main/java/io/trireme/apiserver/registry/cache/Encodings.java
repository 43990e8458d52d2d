package io.trireme.apiserver.registry.cache;

import io.trireme.store.Revision;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.function.Supplier;

/**
 * The encoded forms that a server holds, so that those who want the same share it: of events for
 * their watchers, of objects for reads. Both take from one budget. What was made first goes first,
 * and is made again for who comes later; nothing is held of what nobody asked for.
 */
public final class Encodings {
    /** Watchers take events soon. The last one made stays however large it is. */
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
     * An object's bytes in a form: those of the last time, unless it was written since.
     *
     * @param form equal for objects of one resource that are encoded in the same way
     * @param path tells the object among those of its resource
     */
    public byte[] of(Object form, String path, Revision revision, Supplier<byte[]> encoder) {
        var key = new Key(form, path);
        synchronized (this) {
            var known = objects.get(key);
            if (known != null && known.revision().equals(revision)) {
                return known.bytes();
            }
        }
        byte[] made = encoder.get();
        hold(key, new OfObject(revision, made));
        return made;
    }

    private synchronized void hold(Key key, OfObject made) {
        var known = objects.get(key);
        if (known != null && known.revision().isAfter(made.revision())) {
            // Who reads the past does not take the present from the others.
            return;
        }
        if (known != null) {
            objects.remove(key);
            objectBytes -= known.sizeBytes();
        }
        objects.put(key, made);
        objectBytes += made.sizeBytes();
        makeRoom();
    }

    private void makeRoom() {
        while (eventBytes + objectBytes > bytesMax && !objects.isEmpty()) {
            objectBytes -= objects.pollFirstEntry().getValue().sizeBytes();
        }
    }
}
