package io.trireme.deploy.status;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The part of {@code /trireme/v1/cluster} that {@code trireme status} shows.
 *
 * @param next what the next level needs
 */
public record Availability(
        Optional<Integer> failuresTolerated,
        Optional<Integer> level,
        Optional<String> next,
        List<String> warnings) {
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
                cluster.path("warnings").valueStream().map(JsonNode::asString).toList());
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
        warnings.forEach(warning -> notes.add("warning: " + warning));
        return notes;
    }

    void putInto(ObjectNode document) {
        document.put("failuresTolerated", failuresTolerated.orElse(null))
                .put("level", level.orElse(null))
                .put("nextLevelNeeds", next.orElse(null));
        warnings.forEach(document.putArray("warnings")::add);
    }
}
