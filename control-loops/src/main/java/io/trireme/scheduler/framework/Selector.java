package io.trireme.scheduler.framework;

import static io.trireme.scheduler.framework.Fields.orEmpty;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.LabelSelectorRequirement;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A label selector as a value, so that equal selectors share an index. */
public record Selector(List<Requirement> requirements) {
    public static final Selector EVERYTHING = new Selector(List.of());
    public static final Selector NOTHING =
            new Selector(List.of(new Requirement("", "In", List.of())));

    /** One condition. An unknown operator matches nothing. */
    public record Requirement(String key, String operator, List<String> values) {
        boolean matches(Map<String, String> labels) {
            String value = labels.get(key);
            return switch (operator) {
                case "In" -> value != null && values.contains(value);
                case "NotIn" -> value == null || !values.contains(value);
                case "Exists" -> value != null;
                case "DoesNotExist" -> value == null;
                default -> false;
            };
        }
    }

    /** An absent selector matches nothing, an empty one everything. */
    public static Selector of(LabelSelector selector) {
        if (selector == null) {
            return NOTHING;
        }
        var all = new ArrayList<>(of(orEmpty(selector.getMatchLabels())).requirements);
        for (LabelSelectorRequirement one : orEmpty(selector.getMatchExpressions())) {
            all.add(
                    new Requirement(
                            requireNonNullElse(one.getKey(), ""),
                            requireNonNullElse(one.getOperator(), ""),
                            orEmpty(one.getValues())));
        }
        return new Selector(List.copyOf(all));
    }

    public static Selector of(Map<String, String> labels) {
        var all = new ArrayList<Requirement>();
        new TreeMap<>(labels)
                .forEach((key, value) ->
                        all.add(
                                new Requirement(
                                        key, "In", List.of(requireNonNullElse(value, "")))));
        return new Selector(List.copyOf(all));
    }

    public Selector and(Selector other) {
        var all = new LinkedHashSet<>(requirements);
        all.addAll(other.requirements);
        return new Selector(List.copyOf(all));
    }

    public boolean matchesEverything() {
        return requirements.isEmpty();
    }

    public boolean matches(Map<String, String> labels) {
        for (Requirement requirement : requirements) {
            if (!requirement.matches(labels)) {
                return false;
            }
        }
        return true;
    }
}
