package io.trireme.chaos.life.plan;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The names of an operation and of a disturbance, which is a fault or an accident. */
public record Pair(String operation, String disturbance) implements Comparable<Pair> {
    private static final Comparator<Pair> ORDER =
            Comparator.comparing(Pair::operation).thenComparing(Pair::disturbance);

    /** Every pair of these steps that can overlap. */
    public static List<Pair> among(List<StepType> types) {
        var pairs = new ArrayList<Pair>();
        for (StepType first : types) {
            for (StepType second : types) {
                if (first.isOperation()
                        && !second.isOperation()
                        && first.findConflict(second).isEmpty()) {
                    pairs.add(new Pair(first.name(), second.name()));
                }
            }
        }
        return pairs;
    }

    @Override
    public int compareTo(Pair other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return operation + " with " + disturbance;
    }
}
