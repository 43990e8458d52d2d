package io.trireme.store.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.Revision;
import io.trireme.store.Transaction;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.Optional;

@Timeout(60)
class ChangeWaitTest {
    private final InMemoryStore store = new InMemoryStore();

    @AfterEach
    void close() {
        store.close();
    }

    private Optional<Revision> next(Duration limit) {
        try (var wait = ChangeWait.open(store, new LongRunningCalls())) {
            return wait.next(
                    KeyRange.prefix(Bytes.EMPTY),
                    Revision.INITIAL.next(),
                    limit,
                    event -> event.key().equals(Bytes.utf8("b")));
        }
    }

    @Test
    void theFirstWantedEventEndsIt() {
        for (String key : new String[] {"a", "b", "b"}) {
            store.commit(Transaction.put(Bytes.utf8(key), Bytes.EMPTY));
        }
        assertEquals(Optional.of(new Revision(3)), next(ChangeWait.FOREVER));
    }

    @Test
    void itEndsWithoutOneWhenItsTimeIsOver() {
        store.commit(Transaction.put(Bytes.utf8("a"), Bytes.EMPTY));
        assertEquals(Optional.empty(), next(Duration.ofMillis(1)));
    }
}
