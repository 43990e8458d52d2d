package io.trireme.api.kinds.job;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Some of the indexes of an indexed Job, which may have millions.
 *
 * @param intervals rising, with at least one index missing between two
 */
public record IndexSet(List<Interval> intervals) {
    public static final IndexSet EMPTY = new IndexSet(List.of());

    /** The indexes from {@code first} to {@code last}, both included. */
    public record Interval(long first, long last) {
        boolean meets(Interval other) {
            return first <= other.last && other.first <= last;
        }

        private long size() {
            return last - first + 1;
        }

        /** As Kubernetes writes it: a dash stands for at least one index. */
        private String text() {
            if (first == last) {
                return Long.toString(first);
            }
            return first + (last == first + 1 ? "," : "-") + last;
        }
    }

    public IndexSet {
        intervals = List.copyOf(intervals);
    }

    /** Reads a text such as {@code 1,3-5,7}; parts that are no indexes are left out. */
    public static IndexSet read(String text) {
        return text == null
                ? EMPTY
                : joined(JobIndexes.parse(text, Long.MAX_VALUE).intervals().stream());
    }

    public static IndexSet of(Collection<Integer> indexes) {
        return joined(indexes.stream().map(index -> new Interval(index, index)));
    }

    private static IndexSet joined(Stream<Interval> parts) {
        var joined = new ArrayList<Interval>();
        parts.sorted(Comparator.comparingLong(Interval::first))
                .forEach(next -> {
                    if (joined.isEmpty() || joined.getLast().last + 1 < next.first) {
                        joined.add(next);
                    } else {
                        var last = joined.removeLast();
                        long end = Math.max(last.last, next.last);
                        joined.add(new Interval(last.first, end));
                    }
                });
        return new IndexSet(joined);
    }

    public IndexSet union(IndexSet other) {
        return joined(Stream.concat(intervals.stream(), other.intervals.stream()));
    }

    /** Those less than {@code limit}. */
    public IndexSet below(long limit) {
        return new IndexSet(
                intervals.stream()
                        .filter(one -> one.first < limit)
                        .map(one -> new Interval(one.first, Math.min(one.last, limit - 1)))
                        .toList());
    }

    public boolean contains(long index) {
        int low = 0;
        int high = intervals.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (intervals.get(middle).last < index) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low < intervals.size() && intervals.get(low).first <= index;
    }

    public long count() {
        return intervals.stream().mapToLong(Interval::size).sum();
    }

    /** How many indexes stand in both. */
    public long countShared(IndexSet other) {
        long shared = 0;
        int mine = 0;
        int theirs = 0;
        while (mine < intervals.size() && theirs < other.intervals.size()) {
            var one = intervals.get(mine);
            var two = other.intervals.get(theirs);
            long first = Math.max(one.first, two.first);
            long last = Math.min(one.last, two.last);
            shared += Math.max(0, last - first + 1);
            if (one.last < two.last) {
                mine++;
            } else {
                theirs++;
            }
        }
        return shared;
    }

    /** The first {@code count} indexes less than {@code limit} that are not in the set. */
    public List<Integer> firstMissing(int count, int limit) {
        var missing = new ArrayList<Integer>();
        long next = 0;
        for (var interval : intervals) {
            addUpTo(missing, next, Math.min(interval.first, limit), count);
            next = interval.last + 1;
        }
        addUpTo(missing, next, limit, count);
        return missing;
    }

    private static void addUpTo(List<Integer> indexes, long from, long end, int sizeMax) {
        for (long index = from; index < end && indexes.size() < sizeMax; index++) {
            indexes.add((int) index);
        }
    }

    /** As a Job's status carries it. */
    public String text() {
        return intervals.stream().map(Interval::text).collect(Collectors.joining(","));
    }
}
