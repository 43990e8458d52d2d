package io.trireme.controllers.workload;

import io.fabric8.kubernetes.api.model.IntOrString;

/** Numbers of the API, where an absent one means zero and zero is written as absent. */
public final class Counts {
    private Counts() {}

    public static int orZero(Integer value) {
        return value == null ? 0 : value;
    }

    public static long orZero(Long value) {
        return value == null ? 0 : value;
    }

    /** What a field that is left out when zero (Go's omitempty) must hold. */
    public static Integer omitZero(int value) {
        return value == 0 ? null : value;
    }

    /** The int nearest to a sum of counts. */
    public static int saturated(long value) {
        return Math.clamp(value, Integer.MIN_VALUE, Integer.MAX_VALUE);
    }

    /** A number, or a percentage of a total, at most the largest int; an absent one is zero. */
    public static int ofTotal(IntOrString value, int total, boolean roundUp) {
        if (value == null) {
            return 0;
        }
        if (value.getStrVal() == null) {
            return orZero(value.getIntVal());
        }
        String text = value.getStrVal();
        if (!text.endsWith("%")) {
            throw new IllegalArgumentException("neither a number nor a percentage: " + text);
        }
        // A percentage may have any number of digits. Doubles are exact for every result that fits
        // an int, and the cast saturates for the others.
        double scaled = Double.parseDouble(text.substring(0, text.length() - 1)) * total / 100;
        return (int) (roundUp ? Math.ceil(scaled) : Math.floor(scaled));
    }
}
