package io.trireme.benchmarks.against;

import io.trireme.benchmarks.load.Markdown;

import java.util.Collection;
import java.util.List;

/**
 * The candidate's cost divided by the baseline's.
 *
 * @param error the standard error; 0 for a single measurement
 */
record Ratio(double value, double error) {
    /** Noise exceeds this many standard errors about once in 160 times. */
    private static final double ERRORS = 2.5;

    /**
     * The ratio of the sums. A cluster can be lucky for its whole life, which its slices do not
     * show, so the error is the larger of that between slices and that between runs.
     *
     * @param runs the slices of each run
     */
    static Ratio ofRuns(Collection<List<Pair<Double>>> runs) {
        Ratio ofSlices = of(runs.stream().flatMap(List::stream).toList());
        Ratio ofSums = of(runs.stream().map(Ratio::sum).toList());
        return new Ratio(ofSlices.value, Math.max(ofSlices.error, ofSums.error));
    }

    private static Ratio of(List<Pair<Double>> pairs) {
        Pair<Double> sum = sum(pairs);
        double value = sum.candidate() / sum.baseline();
        double squares =
                pairs.stream()
                        .mapToDouble(
                                pair -> Math.pow(pair.candidate() - value * pair.baseline(), 2))
                        .sum();
        int count = pairs.size();
        return new Ratio(
                value, count == 1 ? 0 : Math.sqrt(squares * count / (count - 1)) / sum.baseline());
    }

    static Pair<Double> sum(List<Pair<Double>> pairs) {
        return new Pair<>(
                pairs.stream().mapToDouble(Pair::baseline).sum(),
                pairs.stream().mapToDouble(Pair::candidate).sum());
    }

    /** Whether the loss is larger than both the tolerance and the noise. */
    boolean isWorse(double tolerance) {
        return value - 1 > Math.max(tolerance, ERRORS * error);
    }

    String describe() {
        if (!Double.isFinite(value)) {
            return "-";
        }
        return Markdown.number(value)
                + (error == 0 ? "" : " +/- " + Markdown.number(ERRORS * error));
    }
}
