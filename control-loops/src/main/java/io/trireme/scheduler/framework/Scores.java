package io.trireme.scheduler.framework;

import java.util.Arrays;

/** Arithmetic that Score plugins share. */
public final class Scores {
    private Scores() {}

    /** Scales so that the highest score becomes 100, or 0 if {@code reverse}. */
    public static void scaleToHighest(long[] scores, boolean reverse) {
        long highest = 0;
        for (long score : scores) {
            highest = Math.max(highest, score);
        }
        if (highest == 0) {
            Arrays.fill(scores, reverse ? Plugin.MAX_NODE_SCORE : 0);
            return;
        }
        for (int i = 0; i < scores.length; i++) {
            long scaled = Plugin.MAX_NODE_SCORE * scores[i] / highest;
            scores[i] = reverse ? Plugin.MAX_NODE_SCORE - scaled : scaled;
        }
    }

    /** A part of a positive whole in percent, rounded down, without overflow. */
    public static long percent(long part, long whole) {
        return part <= Long.MAX_VALUE / 100
                ? part * 100 / whole
                : Math.min(100, part / (whole / 100));
    }
}
