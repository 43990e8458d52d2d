package io.trireme.store.ratis.metrics;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.trireme.store.health.RecentSamples;

import java.util.OptionalLong;

/** The progress of the writes to the Raft log. Readers never wait for the disk. */
public final class LogProgress {
    /** Older syncs say nothing about the disk's present speed. */
    private static final long SAMPLE_MILLIS_MAX = 30_000;

    private static final int SYNCS = 5;

    private final RecentSamples syncs = new RecentSamples(SYNCS);
    private long count;
    private boolean busy;
    private long taskNanos = System.nanoTime();

    public synchronized void taskStarted() {
        busy = true;
        taskNanos = System.nanoTime();
    }

    public synchronized void taskFinished() {
        busy = false;
    }

    /** A task may sync several times, and each sync is progress. */
    synchronized void synced(long nanos) {
        count++;
        syncs.add(NANOSECONDS.toMillis(nanos));
        taskNanos = System.nanoTime();
    }

    /** The age of the running write, sync, roll, truncation or purge; zero if none runs. */
    public synchronized long stallMillis() {
        return busy ? ageMillis() : 0;
    }

    /** The median of the recent syncs; empty if there are too few. */
    public synchronized OptionalLong findSyncMillis() {
        if (count < SYNCS || ageMillis() > SAMPLE_MILLIS_MAX) {
            return OptionalLong.empty();
        }
        // The running sync counts with its time so far, so a slow disk shows one sync earlier.
        long withRunning = Math.min(syncs.reachedBy(SYNCS / 2), stallMillis());
        return OptionalLong.of(Math.max(syncs.reachedBy(SYNCS / 2 + 1), withRunning));
    }

    private long ageMillis() {
        return NANOSECONDS.toMillis(System.nanoTime() - taskNanos);
    }
}
