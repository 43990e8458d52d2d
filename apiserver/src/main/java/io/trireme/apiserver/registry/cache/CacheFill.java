package io.trireme.apiserver.registry.cache;

import io.trireme.store.Bytes;
import io.trireme.store.Consistency;
import io.trireme.store.KeyRange;
import io.trireme.store.RangeOutcome;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.WatchEvent;

import java.util.List;
import java.util.Optional;

/**
 * The loading of one watch cache, page by page, while the feed goes on following the store. Used by
 * the feed's thread only.
 *
 * <p>Pages need not be of one revision, since a full store compacts faster than a large resource
 * can be read. Every change since the first page is applied to the collected state as well. That
 * state is therefore exact as soon as the feed has passed the revision of the newest page.
 */
final class CacheFill {
    private final WatchCache cache;
    private final int prefixLength;
    private Snapshot state;
    private Optional<KeyRange> unread;
    private Revision newestPage = Revision.ZERO;

    CacheFill(WatchCache cache) {
        this.cache = cache;
        String prefix = StorageKeys.prefix(cache.resource());
        prefixLength = prefix.length();
        state = Snapshot.empty(cache.groupField());
        unread = Optional.of(KeyRange.prefix(Bytes.utf8(prefix)));
    }

    WatchCache cache() {
        return cache;
    }

    boolean hasUnread() {
        return unread.isPresent();
    }

    /** Whether a page was read at a revision that the feed has not reached yet. */
    boolean isAheadOf(Revision position) {
        return newestPage.isAfter(position);
    }

    long heldBodyBytes() {
        return state.heldBodyBytes();
    }

    /**
     * Reads the next page at the feed's position or, if that is compacted, at the current revision.
     *
     * @return the page's size in bytes
     */
    long readPage(Store store, Revision position) {
        var range = unread.orElseThrow();
        var request = StorePages.first(range).uncounted().with(Consistency.SERIALIZABLE);
        var page =
                store.range(request.at(position)) instanceof RangeOutcome.Found found
                        ? found
                        : (RangeOutcome.Found) store.range(request);
        long bytes = 0;
        for (var entry : page.entries()) {
            state = state.with(cache.index(entry.key().toUtf8().substring(prefixLength), entry));
            bytes += entry.sizeBytes();
        }
        if (page.revision().isAfter(newestPage)) {
            newestPage = page.revision();
        }
        unread = StorePages.rest(range, page);
        return bytes;
    }

    void apply(List<WatchCache.Change> changes) {
        for (var change : changes) {
            state =
                    switch (change.event()) {
                        case WatchEvent.Put put ->
                                state.with(cache.index(change.path(), put.entry()));
                        case WatchEvent.Delete _ ->
                                state.find(change.path()).map(state::without).orElse(state);
                    };
        }
    }

    /** Hands the collected state to the cache; everything is read and no page is ahead. */
    void publish(Revision position) {
        cache.replace(state, position);
    }
}
