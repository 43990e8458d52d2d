package io.trireme.store.etcd;

import io.trireme.store.Store;
import io.trireme.store.StoreStatus;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A store's status, at most {@value #AGE_MILLIS_MAX} ms old, since a look at Raft for each of many
 * thousand calls a second costs more than it tells.
 */
final class RecentStatus implements Supplier<StoreStatus> {
    private static final int AGE_MILLIS_MAX = 100;

    private final Store store;
    private final LongSupplier nanoTime;
    private volatile Sample last;

    private record Sample(StoreStatus status, long nanos) {}

    RecentStatus(Store store, LongSupplier nanoTime) {
        this.store = store;
        this.nanoTime = nanoTime;
        this.last = new Sample(store.status(), nanoTime.getAsLong());
    }

    @Override
    public StoreStatus get() {
        long now = nanoTime.getAsLong();
        Sample known = last;
        if (now - known.nanos() > TimeUnit.MILLISECONDS.toNanos(AGE_MILLIS_MAX)) {
            known = new Sample(store.status(), now);
            last = known;
        }
        return known.status();
    }
}
