package io.trireme.apiserver.registry.cache;

import io.trireme.store.Revision;

import java.util.ArrayList;
import java.util.List;

/**
 * The recent events of a resource, numbered in their order. The oldest go when there are too many,
 * but the newest one stays however large it is. Not safe for use by many threads.
 */
final class EventRing {
    /** Events kept for watchers that come back or lag; whichever limit is met first counts. */
    static final int EVENTS_MAX = 8192;

    static final long BYTES_MAX = 16L << 20;

    /** Event number n stands at n modulo the length, which is a power of two. */
    private CacheEvent[] events = new CacheEvent[16];

    private long begin;
    private long end;
    private long bytes;
    private Revision horizon = Revision.ZERO;

    private final int scale;

    /**
     * @param scale the factor of both limits
     */
    EventRing(int scale) {
        this.scale = scale;
    }

    /** The number that the next event gets. */
    long end() {
        return end;
    }

    /** Every change after this revision is among the events. */
    Revision horizon() {
        return horizon;
    }

    /** Whether no event from a number on is lost. */
    boolean reaches(long number) {
        return number >= begin && number <= end;
    }

    void append(CacheEvent event) {
        bytes += event.sizeBytes();
        while (end - begin == (long) scale * EVENTS_MAX
                || (bytes > scale * BYTES_MAX && end > begin)) {
            dropOldest();
        }

        if (end - begin == events.length) {
            grow();
        }
        events[place(end++)] = event;
    }

    private void dropOldest() {
        var oldest = get(begin);
        events[place(begin++)] = null;
        bytes -= oldest.sizeBytes();
        horizon = oldest.revision();
    }

    long sizeBytes() {
        return bytes;
    }

    /** Drops the oldest events until the rest fit a size, or only the newest is left. */
    void shrinkTo(long bytesMax) {
        while (bytes > bytesMax && end - begin > 1) {
            dropOldest();
        }
    }

    private void grow() {
        var larger = new CacheEvent[2 * events.length];
        for (long number = begin; number < end; number++) {
            larger[(int) (number & (larger.length - 1))] = get(number);
        }
        events = larger;
    }

    /** Begins anew after a revision; no number of before is reached again. */
    void clear(Revision revision) {
        events = new CacheEvent[16];
        begin = end + 1;
        end = begin;
        bytes = 0;
        horizon = revision;
    }

    CacheEvent get(long number) {
        return events[place(number)];
    }

    private int place(long number) {
        return (int) (number & (events.length - 1));
    }

    /** The number of the first event after a revision that is not before the horizon. */
    long firstAfter(Revision revision) {
        long number = end;
        while (number > begin && get(number - 1).revision().isAfter(revision)) {
            number--;
        }
        return number;
    }

    /** Events from a number on that is {@linkplain #reaches reached}. */
    List<CacheEvent> from(long number, int max) {
        int count = (int) Math.min(max, end - number);
        var found = new ArrayList<CacheEvent>(count);
        for (int i = 0; i < count; i++) {
            found.add(get(number + i));
        }
        return found;
    }
}
