package io.trireme.server.differential;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.List;

/**
 * The steps for one sandbox.
 *
 * @param subject the kind of its workload, which is called {@code w}
 */
record Sequence(int seed, Kind subject, List<Step> steps) {
    Sequence first(int count) {
        return new Sequence(seed, subject, steps.subList(0, count));
    }

    Sequence without(int from, int to) {
        var rest = new ArrayList<>(steps);
        rest.subList(from, to).clear();
        return new Sequence(seed, subject, rest);
    }

    @Override
    public String toString() {
        return "seed " + seed + steps.stream().map(step -> "\n  " + step.text()).collect(joining());
    }
}
