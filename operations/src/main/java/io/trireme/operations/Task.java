package io.trireme.operations;

import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A call of an {@link Action}. The components are stored, and later releases must read them.
 *
 * @param machine the machine that runs it; for {@link Place#CLUSTER}, the one that it concerns, if
 *     any
 * @param stopsServer whether the machine's server is down for a while
 * @param timeoutSeconds counted from the first claim
 */
public record Task(
        Place place,
        String machine,
        String action,
        SortedMap<String, String> arguments,
        boolean stopsServer,
        long timeoutSeconds) {
    /** An optional argument at {@code HOST}: what to tell the operator if there is no runner. */
    public static final String MANUAL_WAY = "manual-way";

    private static final long TIMEOUT_SECONDS = 300;

    /** The process that runs a task. */
    public enum Place {
        /** The server that is the Raft leader. */
        CLUSTER,
        /** The machine's server. */
        SERVER,
        /** A process of the machine that outlives its server and its agent. */
        HOST
    }

    public Task {
        arguments = Collections.unmodifiableSortedMap(new TreeMap<>(arguments));
    }

    public static Task of(
            Place place, String machine, String action, Map<String, String> arguments) {
        return new Task(place, machine, action, new TreeMap<>(arguments), false, TIMEOUT_SECONDS);
    }

    public Task stoppingServer() {
        return new Task(place, machine, action, arguments, true, timeoutSeconds);
    }

    public Task withTimeout(Duration timeout) {
        return new Task(place, machine, action, arguments, stopsServer, timeout.toSeconds());
    }

    boolean runsAt(Place there, String name) {
        return place == there && (place == Place.CLUSTER || machine.equals(name));
    }
}
