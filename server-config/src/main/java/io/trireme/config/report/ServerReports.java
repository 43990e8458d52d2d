package io.trireme.config.report;

import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.time.Instant;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The last report of each server that has sent one, this server included.
 *
 * @param reachable the servers whose reports are current
 * @param voters the number of voting members, with or without a report
 */
public record ServerReports(
        Instant now, SortedMap<String, JsonNode> byServer, Set<String> reachable, int voters) {
    /** Other builds send more or fewer fields. */
    public static final JsonMapper JSON =
            JsonMapper.builder()
                    .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                    .build();

    /** Reads the field at a JSON pointer from each current report that has it. */
    public <T> SortedMap<String, T> read(String pointer, Class<T> type) {
        SortedMap<String, T> values = readLastKnown(pointer, type);
        values.keySet().retainAll(reachable);
        return values;
    }

    /** Includes unreachable servers. It is for what they have done, and never for their state. */
    public <T> SortedMap<String, T> readLastKnown(String pointer, Class<T> type) {
        var values = new TreeMap<String, T>();
        byServer.forEach((server, report) -> {
            JsonNode field = report.at(pointer);
            if (!field.isMissingNode() && !field.isNull()) {
                values.put(server, JSON.treeToValue(field, type));
            }
        });
        return values;
    }
}
