package io.trireme.store.core;

import io.trireme.store.AnswerSpace;
import io.trireme.store.KeyValue;
import io.trireme.store.RangeOptions;
import io.trireme.store.RangeOptions.Detail;
import io.trireme.store.Revision;
import io.trireme.store.RevisionBounds;
import io.trireme.store.Sort;
import io.trireme.store.StoreException;

import java.util.ArrayList;
import java.util.List;

/**
 * What a read answers of the entries that it is offered, in key order. It keeps no more than the
 * limit, unless another order than that of keys needs to see all.
 */
final class Selection {
    private final RangeOptions options;
    private final boolean counted;
    private final boolean bounded;
    private final boolean sorted;
    private final boolean valuesNeeded;
    private final long pageBytes;
    private final long bytesMax;
    private final AnswerSpace space;
    private final List<KeyValue> entries = new ArrayList<>();
    private long count;
    private long admitted;
    private long bytes;

    /**
     * @param counted whether all entries are counted, also behind the limit
     * @param pageBytes no entry is kept once the answer has this size; 0 for no such limit
     * @param bytesMax how much of keys and values may be kept
     * @param space is asked for each part of it
     */
    Selection(
            RangeOptions options,
            boolean counted,
            long pageBytes,
            long bytesMax,
            AnswerSpace space) {
        this.options = options;
        this.counted = counted || options.detail() == Detail.COUNT;
        this.pageBytes = pageBytes == 0 ? Long.MAX_VALUE : pageBytes;
        this.bytesMax = bytesMax;
        this.space = space;
        this.bounded =
                !options.created().equals(RevisionBounds.NONE)
                        || !options.modified().equals(RevisionBounds.NONE);
        this.sorted = !options.sort().equals(Sort.BY_KEY);
        this.valuesNeeded =
                options.detail() != Detail.KEYS || options.sort().target() == Sort.Target.VALUE;
    }

    /** The state to read; zero means the present. */
    Revision revision() {
        return options.revision();
    }

    /** Whether no further entry makes any difference: all that is asked for is known. */
    boolean isComplete() {
        return !counted && !sorted && admitted > entries.size();
    }

    /** Whether the next entry is to be added with its value. */
    boolean needsValue() {
        return valuesNeeded && hasRoom();
    }

    /** Whether the next entry makes a difference beyond its being there. */
    boolean wantsEntry() {
        return options.detail() != Detail.COUNT && (bounded || hasRoom());
    }

    private boolean hasRoom() {
        return sorted
                || (bytes < pageBytes
                        && (options.limit() == 0 || entries.size() < options.limit()));
    }

    /** Counts an entry that is not wanted. */
    void skip() {
        count++;
        admitted++;
    }

    /**
     * @throws StoreException.AnswerTooLarge if the entry does not fit into the answer any more
     */
    void add(KeyValue entry) {
        count++;
        if (options.detail() != Detail.COUNT && options.admits(entry)) {
            admitted++;
            if (hasRoom()) {
                keep(entry);
            }
        }
    }

    private void keep(KeyValue entry) {
        bytes += entry.sizeBytes();
        if (bytes > bytesMax) {
            throw new StoreException.AnswerTooLarge(bytesMax);
        }
        space.take(entry.sizeBytes());
        entries.add(entry);
    }

    StateReader.Found found() {
        if (options.detail() == Detail.COUNT) {
            return new StateReader.Found(List.of(), false, count);
        }
        List<KeyValue> chosen = entries;
        if (sorted) {
            chosen = entries.stream().sorted(options.sort().comparator()).toList();
        }
        if (options.limit() > 0 && chosen.size() > options.limit()) {
            chosen = chosen.subList(0, options.limit());
        }
        if (options.detail() == Detail.KEYS) {
            chosen = chosen.stream().map(KeyValue::withoutValue).toList();
        }
        return new StateReader.Found(List.copyOf(chosen), admitted > chosen.size(), count);
    }
}
