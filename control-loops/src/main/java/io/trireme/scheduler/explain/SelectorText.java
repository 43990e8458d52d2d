package io.trireme.scheduler.explain;

import io.trireme.scheduler.framework.Selector;

import java.util.List;
import java.util.stream.Collectors;

/** Selectors in the notation of {@code kubectl --selector}. */
final class SelectorText {
    private SelectorText() {}

    static String of(Selector selector) {
        return selector.matchesEverything()
                ? "any labels"
                : selector.requirements().stream()
                        .map(one -> of(one.key(), one.operator(), one.values()))
                        .collect(Collectors.joining(","));
    }

    static String of(String key, String operator, List<String> values) {
        String joined = String.join(",", values);
        return switch (operator) {
            case "In" -> values.size() == 1 ? key + "=" + joined : key + " in (" + joined + ")";
            case "NotIn" ->
                    values.size() == 1 ? key + "!=" + joined : key + " notin (" + joined + ")";
            case "DoesNotExist" -> "!" + key;
            case "Gt" -> key + ">" + joined;
            case "Lt" -> key + "<" + joined;
            default -> key;
        };
    }
}
