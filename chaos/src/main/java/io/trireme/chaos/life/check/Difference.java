package io.trireme.chaos.life.check;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Short descriptions of how two states differ. */
final class Difference {
    private static final int KEYS_SHOWN = 4;

    private Difference() {}

    /** A predicate for a sentence about the actual state, such as "lacks a, b". */
    static Optional<String> find(Map<String, String> expected, Map<String, String> actual) {
        if (expected.equals(actual)) {
            return Optional.empty();
        }
        return Optional.of(
                Stream.of(
                                part("lacks ", expected, key -> !actual.containsKey(key)),
                                part("also has ", actual, key -> !expected.containsKey(key)),
                                part(
                                        "has other values for ",
                                        actual,
                                        key ->
                                                expected.containsKey(key)
                                                        && !expected.get(key)
                                                                .equals(actual.get(key))))
                        .flatMap(Optional::stream)
                        .collect(Collectors.joining("; ")));
    }

    private static Optional<String> part(
            String verb, Map<String, String> state, Predicate<String> differs) {
        List<String> keys = state.keySet().stream().filter(differs).sorted().toList();
        return keys.isEmpty() ? Optional.empty() : Optional.of(verb + abbreviate(keys));
    }

    static String abbreviate(List<String> keys) {
        return keys.size() <= KEYS_SHOWN
                ? String.join(", ", keys)
                : "%d keys from %s to %s".formatted(keys.size(), keys.getFirst(), keys.getLast());
    }
}
