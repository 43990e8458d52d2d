package io.trireme.server;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** The time of each phase of a server's start, for one line of the log. One thread at a time. */
final class StartPhases {
    private static final Logger log = LoggerFactory.getLogger(StartPhases.class);

    private final LongSupplier nanoTime;
    private final SequencedMap<String, Long> millis = new LinkedHashMap<>();
    private long begunNanos;

    StartPhases(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.begunNanos = nanoTime.getAsLong();
    }

    /** Ends a phase, and begins the next. */
    void ended(String phase) {
        long now = nanoTime.getAsLong();
        millis.put(phase + "-millis", TimeUnit.NANOSECONDS.toMillis(now - begunNanos));
        begunNanos = now;
    }

    /** Ends the last phase: the wait for a quorum, the caches and the bootstrap objects. */
    void ready() {
        ended("readiness");
        var line = log.atInfo();
        for (var phase : millis.entrySet()) {
            line = line.addKeyValue(phase.getKey(), phase.getValue());
        }
        line.log("server is ready");
    }
}
