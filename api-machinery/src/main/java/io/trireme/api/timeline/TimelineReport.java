package io.trireme.api.timeline;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The response of {@code GET /trireme/v1/timeline?position=TEXT}.
 *
 * @param ancestors the clusters that this one was restored or recovered from, newest first
 * @param relation to the position in the request, if it had one
 */
public record TimelineReport(
        String clusterId, List<String> ancestors, Position position, Optional<Relation> relation) {
    public static final String PATH = "/trireme/v1/timeline";
    public static final String PARAMETER = "position";

    public TimelineReport {
        ancestors = List.copyOf(ancestors);
    }

    /** Returns empty if the body is no report. A relation that a later release added is unknown. */
    public static Optional<TimelineReport> parse(byte[] json) {
        try {
            JsonNode root = JsonMapper.shared().readTree(json);
            String clusterId = root.path("clusterId").asString("");
            var ancestors = root.path("ancestors").valueStream().map(JsonNode::asString).toList();
            var relation = root.optional("relation").map(name -> relation(name.asString()));
            return Position.parse(root.path("position").asString(""))
                    .map(position -> new TimelineReport(clusterId, ancestors, position, relation));
        } catch (JacksonException _) {
            return Optional.empty();
        }
    }

    private static Relation relation(String name) {
        return Arrays.stream(Relation.values())
                .filter(one -> one.name().equals(name))
                .findFirst()
                .orElse(Relation.UNKNOWN);
    }

    public byte[] toJson() {
        var root = JsonMapper.shared().createObjectNode().put("clusterId", clusterId);
        ancestors.forEach(root.putArray("ancestors")::add);
        root.put("position", position.text());
        relation.ifPresent(found -> root.put("relation", found.name()));
        return JsonMapper.shared().writeValueAsBytes(root);
    }
}
