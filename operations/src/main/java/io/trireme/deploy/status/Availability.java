package io.trireme.deploy.status;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The part of {@code /trireme/v1/cluster} that {@code trireme status} shows.
 *
 * @param next what the next level needs
 * @param offSite the time and age of the newest off-site change; empty without {@code archive-url}
 */
public record Availability(
        Optional<Integer> failuresTolerated,
        Optional<Integer> level,
        Optional<String> next,
        List<String> warnings,
        Optional<JsonNode> offSite,
        Optional<JsonNode> operation) {
    public Availability(
            Optional<Integer> failuresTolerated,
            Optional<Integer> level,
            Optional<String> next,
            List<String> warnings) {
        this(failuresTolerated, level, next, warnings, Optional.empty(), Optional.empty());
    }

    static Availability unknown(List<String> warnings) {
        return new Availability(Optional.empty(), Optional.empty(), Optional.empty(), warnings);
    }

    static Availability of(JsonNode cluster) {
        return new Availability(
                Optional.of(cluster.requiredAt("/quorum/failuresTolerated").asInt()),
                Optional.of(cluster.requiredAt("/level/reached").asInt()),
                Optional.of(cluster.at("/level/next"))
                        .filter(JsonNode::isString)
                        .map(JsonNode::asString),
                cluster.path("warnings").valueStream().map(JsonNode::asString).toList(),
                Optional.of(cluster.at("/backup/offSite"))
                        .filter(copy -> copy.path("enabled").asBoolean(false)),
                Optional.of(cluster.path("operation")).filter(JsonNode::isObject));
    }

    Availability withWarnings(List<String> more) {
        return new Availability(
                failuresTolerated,
                level,
                next,
                Stream.concat(more.stream(), warnings.stream()).toList(),
                offSite,
                operation);
    }

    /** The lines below the tables. */
    List<String> notes() {
        var notes = new ArrayList<String>();
        failuresTolerated.ifPresent(count -> notes.add("server failures tolerated: " + count));
        level.ifPresent(
                reached ->
                        notes.add(
                                "HA level "
                                        + reached
                                        + next.map(needs -> ". " + needs).orElse("")));
        offSite.map(copy -> copy.path("ageSeconds"))
                .ifPresent(
                        age ->
                                notes.add(
                                        "newest off-site change: "
                                                + (age.isNumber()
                                                        ? Math.round(age.asDouble()) + " s ago"
                                                        : offSite.get().hasNonNull("last")
                                                                ? "unknown"
                                                                : "none")));
        operation
                .filter(one -> one.path("active").asBoolean(false))
                .ifPresent(
                        one ->
                                notes.add(
                                        "operation in progress: " + one.path("text").asString("")));
        warnings.forEach(warning -> notes.add("warning: " + warning));
        return notes;
    }

    void putInto(ObjectNode document) {
        document.put("failuresTolerated", failuresTolerated.orElse(null))
                .put("level", level.orElse(null))
                .put("nextLevelNeeds", next.orElse(null));
        offSite.ifPresent(copy -> document.set("offSite", copy));
        operation.ifPresent(one -> document.set("operation", one));
        warnings.forEach(document.putArray("warnings")::add);
    }
}
