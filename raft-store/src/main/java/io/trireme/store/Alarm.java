package io.trireme.store;

import static java.util.Objects.requireNonNull;

/**
 * An alarm, as in etcd: a condition of the store that an operator should know about.
 *
 * @param member the member that raised it
 */
public record Alarm(String member, Kind kind) {
    public Alarm {
        requireNonNull(member, "member");
        requireNonNull(kind, "kind");
    }

    public enum Kind {
        /** The quota is reached: writes that need space are rejected until space is freed. */
        NO_SPACE,
        /**
         * A manually raised alarm with the effect of {@link #NO_SPACE}. It stays until it is
         * disarmed, regardless of free space.
         */
        HELD
    }
}
