package io.trireme.chaos.life.plan;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** The number of rounds in which each pair has overlapped. */
public final class PairMatrix {
    private final SortedMap<Pair, Integer> counts = new TreeMap<>();

    /** Counts the pairs that overlapped in one round. */
    public void addRound(List<Activity> activities) {
        var met = new TreeSet<Pair>();
        for (Activity first : activities) {
            for (Activity second : activities) {
                if (first.overlaps(second)) {
                    met.addAll(Pair.among(List.of(first.type(), second.type())));
                }
            }
        }
        met.forEach(pair -> add(pair, 1));
    }

    public void add(Pair pair, int rounds) {
        counts.merge(pair, rounds, Integer::sum);
    }

    public void addAll(PairMatrix other) {
        other.counts.forEach(this::add);
    }

    public int count(Pair pair) {
        return counts.getOrDefault(pair, 0);
    }

    public List<Pair> met() {
        return List.copyOf(counts.keySet());
    }

    /** The possible pairs of these steps that have not met. */
    public List<Pair> missing(List<StepType> types) {
        return Pair.among(types).stream().filter(pair -> count(pair) == 0).toList();
    }
}
