package io.trireme.chaos.life.check;

import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A promise that holds after the faults have healed.
 *
 * @param name in kebab-case, for reports
 * @param violations gives one sentence for each violation
 */
public record Invariant(
        String name, String promise, Function<Observations, Stream<String>> violations) {}
