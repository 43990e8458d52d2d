package io.trireme.benchmarks.load;

import java.util.List;
import java.util.function.ToDoubleFunction;

/** The median of several runs. */
public final class Medians {
    private Medians() {}

    /** For an even number of runs, the mean of the two in the middle. */
    public static <T> double of(List<T> runs, ToDoubleFunction<T> value) {
        double[] sorted = runs.stream().mapToDouble(value).sorted().toArray();
        int middle = sorted.length / 2;
        return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
    }
}
