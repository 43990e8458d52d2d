package io.trireme.benchmarks.against;

/** A measured quantity, and the share by which it may grow. Less is better. */
enum Cost {
    /** Half of the smallest loss that must be found, so that noise has room on both sides. */
    CPU("CPU without compilers, ms", 0.05),
    COLLECTOR("of that the collector, ms"),
    COMPILERS("compilers, ms"),
    /** The builds compete for the cores, so this understates a difference. */
    ELAPSED("elapsed, ms"),
    ALLOCATED("allocated, KiB", 0.05),
    /** A start includes an election with random timeouts. */
    START_CPU("CPU until ready, ms", 0.15),
    LIVE_HEAP("live heap, MiB", 0.10),
    /** The collector grows a heap in large steps. */
    RESIDENT("resident, MiB", 0.25);

    final String title;
    final double tolerance;

    Cost(String title, double tolerance) {
        this.title = title;
        this.tolerance = tolerance;
    }

    /** A cost that is shown and not judged. */
    Cost(String title) {
        this(title, Double.POSITIVE_INFINITY);
    }
}
