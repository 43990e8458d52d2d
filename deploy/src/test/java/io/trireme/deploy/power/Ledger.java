package io.trireme.deploy.power;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Store;
import io.trireme.store.StoreException;
import io.trireme.store.Transaction;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Writes of up to three pages, each to a key of its own, and which of them were acknowledged. */
final class Ledger {
    private static final String PREFIX = "/ledger/";

    private final AtomicInteger next = new AtomicInteger();
    private final Set<Integer> acknowledged = ConcurrentHashMap.newKeySet();

    /** Whether the write was acknowledged. If not, it may or may not survive. */
    boolean tryWrite(Store store) {
        int number = next.incrementAndGet();
        try {
            store.commit(Transaction.put(Bytes.utf8(PREFIX + number), value(number)));
            return acknowledged.add(number);
        } catch (StoreException _) {
            return false;
        }
    }

    void write(Store store) {
        Rack.eventually("a write").until(() -> tryWrite(store));
    }

    int size() {
        return acknowledged.size();
    }

    /** The acknowledged writes that a linearizable read on a member does not return. */
    List<Integer> lost(Store store) {
        List<Integer> expected = acknowledged.stream().sorted().toList();
        var request =
                RangeRequest.of(KeyRange.prefix(Bytes.utf8(PREFIX)))
                        .withPageBytes(Integer.MAX_VALUE);
        var found =
                (RangeOutcome.Found)
                        Rack.eventually("a read").until(() -> store.range(request), _ -> true);
        Map<String, Bytes> stored = new TreeMap<>();
        found.entries().forEach(entry -> stored.put(entry.key().toUtf8(), entry.value()));
        return expected.stream().filter(n -> !value(n).equals(stored.get(PREFIX + n))).toList();
    }

    /** Every member takes a write, and has all acknowledged ones. */
    void verify(Rack rack) {
        for (String id : rack.ids()) {
            write(rack.store(id));
            assertEquals(List.of(), lost(rack.store(id)), "writes that " + id + " lost");
        }
    }

    private static Bytes value(int number) {
        var random = new SplittableRandom(number);
        var value = new byte[random.nextInt(random.nextBoolean() ? 200 : 12_000)];
        random.nextBytes(value);
        return Bytes.wrap(value);
    }
}
