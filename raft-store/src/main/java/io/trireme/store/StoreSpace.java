package io.trireme.store;

import java.util.List;

/**
 * A member's space usage and quota.
 *
 * @param inUseBytes keys, values and history, uncompressed; falls when they are deleted
 * @param quotaBytes the usage at which writes are rejected
 * @param alarms the active alarms known to this member, by member
 */
public record StoreSpace(long inUseBytes, long quotaBytes, List<Alarm> alarms) {
    public StoreSpace {
        alarms = List.copyOf(alarms);
    }
}
