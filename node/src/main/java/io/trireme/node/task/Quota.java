package io.trireme.node.task;

import java.util.HashMap;
import java.util.Map;

/** A limited resource of which no owner can take more than a share. Any thread may call it. */
public final class Quota<K> {
    private final long totalMax;
    private final long shareMax;
    private final Map<K, Long> shares = new HashMap<>();
    private long total;

    public Quota(long totalMax, long shareMax) {
        this.totalMax = totalMax;
        this.shareMax = shareMax;
    }

    /** Takes all of the amount or nothing. A negative amount is given back. */
    public synchronized boolean tryAcquire(K owner, long amount) {
        if (total + amount > totalMax || shares.getOrDefault(owner, 0L) + amount > shareMax) {
            return false;
        }
        add(owner, amount);
        return true;
    }

    public synchronized void release(K owner, long amount) {
        add(owner, -amount);
    }

    private void add(K owner, long amount) {
        total += amount;
        shares.merge(owner, amount, Long::sum);
        shares.remove(owner, 0L);
    }
}
