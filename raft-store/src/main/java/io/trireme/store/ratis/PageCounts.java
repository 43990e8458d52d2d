package io.trireme.store.ratis;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;

import io.trireme.store.KeyRange;
import io.trireme.store.RangeOptions;
import io.trireme.store.RangeOptions.Detail;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Revision;

import java.util.Optional;
import java.util.function.Function;

/**
 * Remembers how many keys follow a page, so that the next page of the same revision need not count
 * them again: a list in pages would else cost the square of its length.
 */
final class PageCounts {
    private static final int PAGES_MAX = 256;

    /** Ranges with longer names are counted each time; this bounds what is remembered. */
    private static final int RANGE_BYTES_MAX = 4 << 10;

    /** What follows a page; its keys never change. */
    private record Rest(KeyRange range, Revision revision) {}

    private final Cache<Rest, Long> counts =
            CacheBuilder.newBuilder().concurrencyLevel(1).maximumSize(PAGES_MAX).build();

    /**
     * Reads a range, and counts it only if nothing is known of it.
     *
     * @param reader reads what it is asked for
     */
    RangeOutcome read(RangeRequest request, Function<RangeRequest, RangeOutcome> reader) {
        if (!request.counted() || !isPage(request.options())) {
            return reader.apply(request);
        }
        Optional<Long> known = find(new Rest(request.range(), request.options().revision()));
        RangeOutcome outcome = reader.apply(known.isPresent() ? request.uncounted() : request);
        if (outcome instanceof RangeOutcome.Found found) {
            RangeOutcome.Found page = known.map(found::withCount).orElse(found);
            if (page.more()) {
                remember(request.range(), page);
            }
            return page;
        }
        return outcome;
    }

    /** Whether what follows the last entry is what is left. */
    private static boolean isPage(RangeOptions options) {
        return options.limit() > 0
                && options.detail() != Detail.COUNT
                && options.equals(
                        RangeOptions.ALL
                                .at(options.revision())
                                .withLimit(options.limit())
                                .with(options.detail()));
    }

    private Optional<Long> find(Rest rest) {
        return Optional.ofNullable(counts.getIfPresent(rest));
    }

    private void remember(KeyRange range, RangeOutcome.Found page) {
        var rest = new KeyRange(page.entries().getLast().key().next(), range.end());
        if (rest.start().sizeBytes() + rest.end().sizeBytes() > RANGE_BYTES_MAX) {
            return;
        }
        counts.put(new Rest(rest, page.revision()), page.count() - page.entries().size());
    }
}
