package io.trireme.config.loop;

import io.trireme.common.loop.BackgroundLoop;
import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.Watch;

import java.time.Duration;

/**
 * The next change of some keys in this member's store. A {@link BackgroundLoop} without work waits
 * for it instead of polling. Create it before reading the keys, so that no change falls in between.
 */
public record NextChange(Store store, KeyRange keys, Revision from, Duration limit) {
    /** Bounds the delay of work that no key announces, such as after a member's removal. */
    private static final Duration LIMIT = Duration.ofSeconds(10);

    private static final Duration RETRY = Duration.ofSeconds(1);

    public static NextChange under(Store store, Bytes prefix) {
        return new NextChange(
                store, KeyRange.prefix(prefix), store.status().revision().next(), LIMIT);
    }

    public NextChange within(Duration other) {
        return new NextChange(store, keys, from, other);
    }

    /** Waits for the change or the limit, and returns the pause before the loop's next step. */
    public Duration await() throws InterruptedException {
        try (Watch watch = store.watch(keys, from)) {
            watch.reportProgressFrom(Revision.MAX);
            return watch.poll(limit) instanceof Watch.Events ? Duration.ZERO : RETRY;
        }
    }
}
