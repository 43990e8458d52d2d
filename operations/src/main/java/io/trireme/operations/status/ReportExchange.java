package io.trireme.operations.status;

import io.trireme.config.report.ServerReports;
import io.trireme.store.Bytes;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.util.List;

/** The messages by which servers poll each other. Unknown fields are ignored. */
final class ReportExchange {
    private static final JsonMapper JSON = ServerReports.JSON;

    private ReportExchange() {}

    /**
     * The request: a position in the event log of one process.
     *
     * @param process identifies the process; another one responds with all of its events
     */
    record Cursor(long process, long event) {
        static final Cursor START = new Cursor(0, 0);
    }

    /**
     * @param events those after the request's cursor
     * @param next the cursor of the next request
     */
    record Reply(ServerReport report, List<ClusterEvent> events, Cursor next) {}

    static Bytes encode(Record message) {
        return Bytes.wrap(JSON.writeValueAsBytes(message));
    }

    static <T extends Record> T decode(Bytes bytes, Class<T> type) {
        return JSON.readValue(bytes.array(), type);
    }

    static JsonNode toTree(Record message) {
        return JSON.valueToTree(message);
    }

    static <T extends Record> T fromTree(JsonNode tree, Class<T> type) {
        return JSON.treeToValue(tree, type);
    }
}
