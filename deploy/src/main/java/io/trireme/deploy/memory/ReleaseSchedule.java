package io.trireme.deploy.memory;

/**
 * Decides when to release memory: once after each burst of work, when the process has been quiet
 * for a while. It is called at the end of each interval, and measures work by the bytes allocated
 * in it. Pure.
 */
final class ReleaseSchedule {
    /** An idle server with a few nodes allocates a small part of this in an interval. */
    static final long QUIET_BYTES_MAX = 32L << 20;

    static final int QUIET_INTERVALS = 3;

    /** The first cycle finds the garbage; later ones free the regions that were evacuated since. */
    static final int RELEASE_INTERVALS = 3;

    private long allocatedBefore;
    private int quiet;

    /**
     * @param allocatedBytes since the process started
     * @return whether to release memory during the next interval
     */
    boolean next(long allocatedBytes) {
        boolean busy = isBusy(allocatedBytes);
        allocatedBefore = allocatedBytes;
        quiet = busy ? 0 : Math.min(quiet + 1, QUIET_INTERVALS + RELEASE_INTERVALS);
        return quiet >= QUIET_INTERVALS && quiet < QUIET_INTERVALS + RELEASE_INTERVALS;
    }

    /** Whether the current interval counts as busy already, however it ends. */
    boolean isBusy(long allocatedBytes) {
        return allocatedBytes - allocatedBefore > QUIET_BYTES_MAX;
    }
}
