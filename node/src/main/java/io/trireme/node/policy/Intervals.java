package io.trireme.node.policy;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Arithmetic on ranges of addresses and ports. nftables rejects ranges that overlap in a set. */
final class Intervals {
    /** Both ends are included. */
    record Interval(BigInteger first, BigInteger last) {}

    private Intervals() {}

    /** The same numbers as sorted intervals that neither overlap nor touch. */
    static List<Interval> union(List<Interval> intervals) {
        var merged = new ArrayList<Interval>();
        for (Interval next :
                intervals.stream().sorted(Comparator.comparing(Interval::first)).toList()) {
            if (merged.isEmpty()
                    || merged.getLast().last().add(BigInteger.ONE).compareTo(next.first()) < 0) {
                merged.add(next);
            } else {
                Interval previous = merged.removeLast();
                merged.add(new Interval(previous.first(), previous.last().max(next.last())));
            }
        }
        return merged;
    }

    static List<Interval> difference(Interval whole, List<Interval> holes) {
        var parts = new ArrayList<Interval>();
        BigInteger first = whole.first();
        for (Interval hole : union(holes)) {
            parts.add(new Interval(first, hole.first().subtract(BigInteger.ONE).min(whole.last())));
            first = first.max(hole.last().add(BigInteger.ONE));
        }
        parts.add(new Interval(first, whole.last()));
        parts.removeIf(part -> part.first().compareTo(part.last()) > 0);
        return parts;
    }

    /** The elements of an nftables set, with their braces. */
    static String elements(List<Interval> intervals, Function<BigInteger, String> text) {
        return union(intervals).stream()
                .map(one ->
                        text.apply(one.first())
                                + (one.first().equals(one.last())
                                        ? ""
                                        : "-" + text.apply(one.last())))
                .collect(Collectors.joining(", ", "{ ", " }"));
    }
}
