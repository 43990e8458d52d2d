package io.trireme.store.etcd;

import static org.awaitility.Awaitility.await;

import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Store;

import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/** The keys of those who hold a lock or an election, or wait for it. */
record MutexQueue(Store store, String name) {
    /** In the order of their names. */
    List<String> keys() {
        var keys = RangeRequest.of(KeyRange.prefix(Bytes.utf8(name + "/")));
        return ((RangeOutcome.Found) store.range(keys))
                .entries().stream().map(entry -> entry.key().toUtf8()).toList();
    }

    void awaitKeys(String... keys) {
        awaitThat(List.of(keys)::equals);
    }

    void awaitLength(int keys) {
        awaitThat(found -> found.size() == keys);
    }

    private void awaitThat(Predicate<List<String>> condition) {
        await().atMost(Duration.ofSeconds(20))
                .pollInterval(Duration.ofMillis(2))
                .until(this::keys, condition);
    }
}
