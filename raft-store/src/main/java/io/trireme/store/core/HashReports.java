package io.trireme.store.core;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A member's recent hashes, each with the reports that the log has for it. Not replicated. */
public final class HashReports {
    private static final int POINTS_MAX = 64;

    private final int interval;

    /** By interval: a state that differs may also have counted other entries. */
    private final TreeMap<Long, Point> points = new TreeMap<>();

    /** This member's hash after a number of entries, and the reports for that number, by member. */
    public record Point(long hash, Map<String, Long> reports) {}

    public HashReports(int interval) {
        this.interval = interval;
    }

    public void addOwn(StateHead head) {
        points.put(head.entries() / interval, new Point(head.hash(), new TreeMap<>()));
        while (points.size() > POINTS_MAX) {
            points.pollFirstEntry();
        }
    }

    /** Returns the report's point; empty if this member has no hash of its own there. */
    public Optional<Point> add(Command.Attest attest) {
        var point = Optional.ofNullable(points.get(attest.entries() / interval));
        point.ifPresent(own -> own.reports().put(attest.member(), attest.hash()));
        return point;
    }

    public void clear() {
        points.clear();
    }
}
