package io.trireme.store.health;

import java.util.ArrayDeque;

/** The time by which one rising log index trails another. */
final class IndexLag {
    /** A longer lag is measured less exactly. */
    private static final int MARKS_MAX = 256;

    private record Mark(long index, long millis) {}

    private final ArrayDeque<Mark> unreached = new ArrayDeque<>();

    long update(long target, long reached, long now) {
        if (unreached.size() < MARKS_MAX) {
            unreached.add(new Mark(target, now));
        }
        unreached.removeIf(mark -> mark.index() <= reached);
        return unreached.isEmpty() ? 0 : now - unreached.getFirst().millis();
    }
}
