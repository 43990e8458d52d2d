package io.trireme.apiserver.differential;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The effect of a step on one server.
 *
 * @param before empty if the object did not exist
 * @param after empty if the object does not exist
 */
record StepResult(Step step, Response response, ObjectNode before, ObjectNode after) {
    boolean succeeded() {
        return response.status() / 100 == 2;
    }

    /**
     * The lines that both servers must agree on: the status code, and each conflict, or each field
     * and each owned path. The times and order of managedFields depend on the clock.
     */
    SortedSet<String> findings() {
        return mask(lines());
    }

    /**
     * The findings that only the reference has, after "- ", and those that it lacks, after "+ ".
     */
    List<String> differences(StepResult reference) {
        if (succeeded()
                && response.status() == reference.response.status()
                && withoutGenerated().equals(reference.withoutGenerated())) {
            return List.of();
        }
        Set<String> expected = reference.lines();
        var actual = lines();
        // Masking is slow, so equal lines are removed before it as well.
        actual.removeIf(expected::remove);
        Set<String> missing = mask(expected);
        var surplus = mask(actual);
        surplus.removeIf(missing::remove);
        return Stream.concat(missing.stream().map("- "::concat), surplus.stream().map("+ "::concat))
                .toList();
    }

    /** Comparing these trees is faster than comparing lines, and suffices for most steps. */
    private ObjectNode withoutGenerated() {
        var copy = after.deepCopy();
        copy.withObjectProperty("metadata")
                .remove(List.of("uid", "resourceVersion", "creationTimestamp"));
        copy.at("/metadata/managedFields").forEach(entry -> ((ObjectNode) entry).remove("time"));
        return copy;
    }

    private SortedSet<String> mask(Set<String> lines) {
        return Findings.mask(lines, step.path(), Findings.MASKED_IN_SEQUENCES);
    }

    private SortedSet<String> lines() {
        var lines = new TreeSet<String>();
        lines.add("status " + response.status());
        if (response.status() == 409) {
            for (JsonNode cause :
                    Json.parse(response.body().getBytes(UTF_8)).at("/details/causes")) {
                lines.add(cause.path("message").asString() + ": " + cause.path("field").asString());
            }
        } else if (succeeded()) {
            Findings.addFields("field ", after, lines);
            var owners = new TreeSet<String>();
            for (JsonNode entry : after.at("/metadata/managedFields")) {
                String owner =
                        "owner %s/%s/%s/%s "
                                .formatted(
                                        entry.path("manager").asString(),
                                        entry.path("operation").asString(),
                                        entry.path("apiVersion").asString(),
                                        entry.path("subresource").asString(""));

                if (!owners.add(owner)) {
                    lines.add(owner + "has two entries");
                }
                addPaths(owner, entry.path("fieldsV1"), lines);
            }
        }
        return lines;
    }

    static void addPaths(String path, JsonNode fields, Set<String> lines) {
        if (fields.isEmpty()) {
            lines.add(path);
        }
        fields.forEachEntry((name, below) ->
                addPaths(name.equals(".") ? path : path + "." + name, below, lines));
    }
}
