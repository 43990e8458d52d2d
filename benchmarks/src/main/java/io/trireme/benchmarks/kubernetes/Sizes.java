package io.trireme.benchmarks.kubernetes;

import io.trireme.benchmarks.load.Arguments;
import io.trireme.benchmarks.load.BadArgumentException;

import java.time.Duration;

/**
 * The amount of work in one measurement.
 *
 * @param length of a load
 * @param listed pods in a list
 * @param scheduled pods in a batch that is created and bound
 */
record Sizes(Duration length, int listed, int watchers, int nodes, int scheduled) {
    private static final int NODES_MIN = 10;

    Sizes {
        if (nodes < NODES_MIN) {
            throw new BadArgumentException("nodes must be at least " + NODES_MIN);
        }
    }

    static Sizes of(Arguments given) {
        return new Sizes(
                Duration.ofSeconds(given.count("seconds")),
                given.count("listed"),
                given.count("watchers"),
                given.count("nodes"),
                given.count("pods"));
    }

    /** A short round that runs all of the client's code. */
    static Sizes clientWarmUp(int seconds) {
        return new Sizes(Duration.ofSeconds(seconds), 100, 100, 100, 200);
    }
}
