package io.trireme.chaos.targets;

import tools.jackson.databind.JsonNode;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The servers' health according to {@code /trireme/v1/cluster} or {@code trireme status}.
 *
 * @param problems for each listed server; the empty string for a healthy one
 */
public record StatusReport(Map<String, String> problems) {
    public StatusReport {
        problems = Map.copyOf(problems);
    }

    public static StatusReport parse(JsonNode document) {
        var problems = new HashMap<String, String>();
        for (JsonNode server : document.required("servers")) {
            problems.put(server.required("name").asString(), problem(server));
        }
        return new StatusReport(problems);
    }

    private static String problem(JsonNode server) {
        if (server.hasNonNull("unhealthy")) {
            return server.get("unhealthy").asString();
        }
        return server.path("ready").asBoolean(false)
                ? ""
                : "not ready: " + server.path("reason").asString("");
    }

    public boolean callsHealthy(String server) {
        return "".equals(problems.get(server));
    }

    public Optional<String> findProblem(String server) {
        return Optional.ofNullable(problems.get(server)).filter(text -> !text.isEmpty());
    }
}
