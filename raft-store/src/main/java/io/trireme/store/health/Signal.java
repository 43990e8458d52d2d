package io.trireme.store.health;

import io.trireme.store.health.Symptom.Kind;

import java.util.Map;

/**
 * A delay that each member measures and compares with the others'. If several are too long, the
 * first one names the cause. The names are part of the peer protocol.
 */
public enum Signal {
    /** The age of the Raft log's running disk operation. */
    DISK_STALL(Kind.DISK, Type.STALL, 1_500, "no disk sync has finished for %s"),
    /** The median of the log's recent syncs. */
    DISK_LATENCY(Kind.DISK, Type.LATENCY, 100, "its disk takes %s for a sync"),
    /** The time for which no quorum has had working calls both to and from the member. */
    QUORUM_SILENCE(
            Kind.NETWORK, Type.STALL, 1_500, "calls to or from its peers have failed for %s"),
    /** The time for which its calls to a leader with a good network have failed. */
    LEADER_SILENCE(Kind.NETWORK, Type.STALL, 4_000, "it has not reached the Raft leader for %s"),
    /** The upper quartile of recent round trips to a quorum. */
    ROUND_TRIP(
            Kind.NETWORK, Type.LATENCY, 200, "peer calls take %s; it loses packets or lacks CPU"),
    /**
     * The percentage of its own recent probes of a quorum that waited for a retransmission. A loss
     * of 30 % delays only about a fifth of them, which {@link #ROUND_TRIP} misses.
     */
    LATE_PROBES(
            Kind.NETWORK, Type.PERCENTAGE, 14, "%s of its peer calls are late; it loses packets"),

    /** The age of the oldest entry that is committed in the member's log and not applied. */
    APPLY_LAG(Kind.APPLY, Type.STALL, 3_000, "committed entries have not been applied for %s"),
    /** The age of the oldest entry that only other members know to be committed. */
    REPLICATION_LAG(Kind.APPLY, Type.STALL, 4_000, "its Raft log is %s behind"),
    /** The time for which the leader has had synced entries and has committed none. */
    COMMIT_STALL(Kind.APPLY, Type.STALL, 5_000, "as the leader it has committed nothing for %s"),

    /** The time for which no waiting virtual thread has run, as when disk reads block. */
    THREAD_STALL(Kind.CPU, Type.STALL, 10_000, "no request thread has started for %s");

    enum Type {
        /** Grows with time while the fault lasts. */
        STALL(4, 1_000),
        /** A statistic of samples, which follows a change later on some members than on others. */
        LATENCY(10, 2_000),

        /** Such a statistic, in percent instead of milliseconds. */
        PERCENTAGE(4, 2_000);

        /** An outlier exceeds the others' value by this factor. */
        final int factor;

        /** An outlier must last this long, because reports are delayed. */
        final long confirmMillis;

        Type(int factor, long confirmMillis) {
            this.factor = factor;
            this.confirmMillis = confirmMillis;
        }
    }

    final Kind kind;
    final Type type;
    final long limitMillis;
    private final String cause;

    Signal(Kind kind, Type type, long limitMillis, String cause) {
        this.kind = kind;
        this.type = type;
        this.limitMillis = limitMillis;
        this.cause = cause;
    }

    /** Whether a member with these delays makes no progress, which is worse than being slow. */
    static boolean isStalled(Map<Signal, Long> delays) {
        return delays.entrySet().stream()
                .filter(delay -> delay.getKey().type == Type.STALL)
                .anyMatch(delay -> delay.getValue() >= delay.getKey().limitMillis);
    }

    Symptom symptom(long millis) {
        return new Symptom(
                kind, cause.formatted(type == Type.PERCENTAGE ? millis + " %" : text(millis)));
    }

    static String text(long millis) {
        return millis < 1_000 ? millis + " ms" : (millis + 500) / 1_000 + " s";
    }
}
