package io.trireme.apiserver.registry.cache;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.Operation;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.Transaction;
import io.trireme.store.Watch;
import io.trireme.store.memory.ForwardingStore;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

final class CacheFeedTest {
    /** A watch whose long polls outlast the test. */
    private record PatientWatch(Watch watch) implements Watch {
        @Override
        public Signal poll(Duration limit) throws InterruptedException {
            return watch.poll(limit.toSeconds() > 0 ? Duration.ofHours(1) : limit);
        }

        @Override
        public void reportProgressFrom(Revision first) {
            watch.reportProgressFrom(first);
        }

        @Override
        public void close() {
            watch.close();
        }
    }

    @Test
    void cachesOfAQuietStoreLoadWithoutWaitingForAnEvent() throws InterruptedException {
        var store = patientStore();
        try (var feed = new CacheFeed(store, List.of(), new CacheMemory(store, 1 << 20))) {
            feed.start();
            assertTrue(feed.await(Revision.ZERO, Duration.ofSeconds(60)));
        }
    }

    @Test
    void progressFollowsARunOfWritesToOtherKeys() throws InterruptedException {
        var store = patientStore();
        try (var feed = new CacheFeed(store, List.of(), new CacheMemory(store, 1 << 20))) {
            feed.start();
            for (int i = 0; i < 10; i++) {
                var put = new Operation.Put(Bytes.utf8("/other/" + i), Bytes.EMPTY);
                var written = store.commit(new Transaction(List.of(), List.of(put), List.of()));

                assertTrue(feed.await(written.revision(), Duration.ofSeconds(60)));
            }
        }
    }

    private static Store patientStore() {
        return new ForwardingStore(new InMemoryStore()) {
            @Override
            public Watch watch(KeyRange range, Revision from) {
                return new PatientWatch(super.watch(range, from));
            }
        };
    }
}
