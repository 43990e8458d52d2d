package io.trireme.controllers.workload;

/** The names of objects that a controller names after their owner. */
public final class DependentNames {
    private static final int LENGTH_MAX = 253;

    private DependentNames() {}

    /** The owner's name, a dash and a suffix. The owner's name is cut to keep the result valid. */
    public static String of(String owner, String suffix) {
        int room = LENGTH_MAX - 1 - suffix.length();
        String base =
                owner.length() > room ? owner.substring(0, room).replaceFirst("\\.$", "") : owner;
        return base + "-" + suffix;
    }

    /** The {@code generateName}, to which the API server adds a suffix. */
    public static String prefix(String owner) {
        return of(owner, "");
    }
}
