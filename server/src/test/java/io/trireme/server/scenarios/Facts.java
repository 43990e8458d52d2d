package io.trireme.server.scenarios;

import io.trireme.apiserver.registry.Placeholders;
import io.trireme.apiserver.registry.ReplayOutcome;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What came of a scenario, each thing under its name: of {@code Deployment/web} what it was at the
 * end, under {@code Deployment/web:Available} what that condition said in the course of time, under
 * {@code Deployment/web/ScalingReplicaSet} its Events of that reason, under {@code
 * Deployment/web/answer} how requests were refused.
 *
 * @param objects at the end; several pods share a name. An empty list stands for one that is gone.
 * @param lines without order: steps that follow each other fast may be seen in another one
 */
record Facts(
        SortedMap<String, List<JsonNode>> objects, SortedMap<String, SortedSet<String>> lines) {
    private static final List<String> UNRECORDED =
            List.of("uid", "resourceVersion", "managedFields");
    private static final String NODE_INFO = "nodeInfo";
    private static final String ANY = "<any>";

    static Facts none() {
        return new Facts(new TreeMap<>(), new TreeMap<>());
    }

    void add(String name, String line) {
        lines.computeIfAbsent(name, _ -> new TreeSet<>()).add(line);
    }

    void add(String name, JsonNode object) {
        sort(object.path("endpoints"), Facts::target);
        sort(object.path("subsets"), subset -> subset.path("ports").toString());
        object.path("subsets").forEach(subset -> sort(subset.path("addresses"), Facts::target));
        objects.computeIfAbsent(name, _ -> new ArrayList<>()).add(object);
    }

    private static String target(JsonNode endpoint) {
        return endpoint.at("/targetRef/name").asString("");
    }

    /** Endpoints have no order, not even in Kubernetes. */
    private static void sort(JsonNode array, Function<JsonNode, String> key) {
        if (array instanceof ArrayNode elements) {
            var sorted = new ArrayList<JsonNode>();
            elements.forEach(sorted::add);
            sorted.sort(Comparator.comparing(key));
            elements.removeAll();
            elements.addAll(sorted);
        }
    }

    void gone(String name) {
        objects.computeIfAbsent(name, _ -> new ArrayList<>());
    }

    SortedSet<String> names() {
        var names = new TreeSet<>(objects.keySet());
        names.addAll(lines.keySet());
        return names;
    }

    /**
     * Holds what was observed against this, the recorded.
     *
     * @return by name, in its order
     */
    SortedMap<String, ReplayOutcome> compare(Facts observed, Placeholders placeholders) {
        var outcomes = new TreeMap<String, ReplayOutcome>();
        var names = new TreeSet<>(names());
        names.addAll(observed.names());
        for (String name : names) {
            var difference =
                    lines.containsKey(name) || observed.lines.containsKey(name)
                            ? difference(
                                    lines.getOrDefault(name, new TreeSet<>()),
                                    observed.lines.getOrDefault(name, new TreeSet<>()),
                                    placeholders)
                            : difference(
                                    objects.getOrDefault(name, List.of()),
                                    observed.objects.getOrDefault(name, List.of()),
                                    placeholders);
            outcomes.put(
                    name,
                    difference
                            .<ReplayOutcome>map(ReplayOutcome.Different::new)
                            .orElseGet(ReplayOutcome.Equal::new));
        }
        return outcomes;
    }

    private static Optional<String> difference(
            SortedSet<String> expected, SortedSet<String> actual, Placeholders placeholders) {
        var missing =
                expected.stream()
                        .filter(line ->
                                actual.stream().noneMatch(one -> placeholders.matches(line, one)))
                        .toList();
        var surplus =
                actual.stream()
                        .filter(one ->
                                expected.stream()
                                        .noneMatch(line -> placeholders.matches(line, one)))
                        .toList();
        return Stream.concat(
                        missing.stream().map(line -> "missing: " + line),
                        surplus.stream().map(line -> "not expected: " + line))
                .reduce((one, other) -> one + "\n" + other);
    }

    private static Optional<String> difference(
            List<JsonNode> expected, List<JsonNode> actual, Placeholders placeholders) {
        if (expected.size() != actual.size()) {
            return Optional.of(
                    "there are " + actual.size() + " at the end, not " + expected.size());
        }
        var rest = new ArrayList<>(actual);
        for (var one : expected) {
            Optional<String> first = Optional.empty();
            boolean found = false;
            for (int i = 0; i < rest.size() && !found; i++) {
                var difference = placeholders.difference(one, shaped(rest.get(i), one));
                found = difference.isEmpty();
                if (found) {
                    rest.remove(i);
                } else {
                    first = first.or(() -> difference);
                }
            }
            if (!found) {
                return first;
            }
        }
        return Optional.empty();
    }

    /** The object without what a recording leaves out. */
    private static JsonNode shaped(JsonNode actual, JsonNode recorded) {
        var object = (ObjectNode) actual.deepCopy();
        ((ObjectNode) object.path("metadata")).remove(UNRECORDED);
        if (!recorded.has("spec") && object.path("kind").asString("").equals("Pod")) {
            object.remove("spec");
        }
        if (object.path("status") instanceof ObjectNode status
                && !recorded.path("status").has(NODE_INFO)) {
            status.remove(NODE_INFO);
        }
        leaveOut(object, recorded);
        return object;
    }

    private static void leaveOut(JsonNode actual, JsonNode recorded) {
        if (actual instanceof ObjectNode object && recorded.isObject()) {
            for (Map.Entry<String, JsonNode> field : List.copyOf(object.properties())) {
                var other = recorded.path(field.getKey());
                if (other.asString("").equals(ANY) && field.getValue().isContainer()) {
                    object.put(field.getKey(), ANY);
                } else {
                    leaveOut(field.getValue(), other);
                }
            }
        } else if (actual.isArray() && recorded.isArray()) {
            for (int i = 0; i < Math.min(actual.size(), recorded.size()); i++) {
                leaveOut(actual.get(i), recorded.get(i));
            }
        }
    }
}
