package io.trireme.apiserver.registry.cache;

import io.trireme.store.KeyRange;
import io.trireme.store.KeyValue;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.StoreException;

import java.util.Optional;
import java.util.function.Consumer;

/**
 * Paged reads of the store. A page is limited by bytes as well as by count, because the store
 * rejects a response that exceeds its own limit in bytes.
 */
public final class StorePages {
    public static final int ENTRIES_MAX = 500;

    /** A page ends with the entry that reaches this size. */
    static final long BYTES_MAX = 2 << 20;

    private StorePages() {}

    /** The linearizable, counted request for the first page of a range. */
    public static RangeRequest first(KeyRange range) {
        return RangeRequest.of(range).withLimit(ENTRIES_MAX).withPageBytes(BYTES_MAX);
    }

    /** The part of a range that follows a page; empty after the last page. */
    public static Optional<KeyRange> rest(KeyRange range, RangeOutcome.Found page) {
        return page.more()
                ? Optional.of(new KeyRange(page.entries().getLast().key().next(), range.end()))
                : Optional.empty();
    }

    /**
     * Reads a whole range at the store's current revision; linearizable.
     *
     * @throws StoreException.Unavailable if that revision is compacted before the last page
     */
    public static void forEach(Store store, KeyRange range, Consumer<KeyValue> action) {
        var at = Revision.ZERO;
        var rest = Optional.of(range);
        while (rest.isPresent()) {
            if (!(store.range(first(rest.get()).at(at).uncounted())
                    instanceof RangeOutcome.Found page)) {
                throw new StoreException.Unavailable("the store was compacted during a paged read");
            }
            page.entries().forEach(action);
            at = page.revision();
            rest = rest(range, page);
        }
    }
}
