package io.trireme.operations.status;

import io.trireme.api.codec.Json;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.BodySink;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.RequestInfo;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;

/**
 * {@code GET /trireme/v1/cluster}, {@code events}, {@code leaders} and {@code members}: the whole
 * cluster as this server knows it, with or without a quorum. The first two can be watched.
 */
public final class ClusterRoutes {
    static final String CLUSTER = "/trireme/v1/cluster";
    static final String MEMBERS = "/trireme/v1/members";

    private static final String EVENTS = "/trireme/v1/events";
    private static final String LEADERS = "/trireme/v1/leaders";
    private static final Set<String> PATHS = Set.of(CLUSTER, MEMBERS, EVENTS, LEADERS);
    private static final HttpHeaders JSON = HttpHeaders.of("Content-Type", "application/json");

    /** After this, a response has a peer's previous report and its age. */
    private static final Duration PEER_WAIT = Duration.ofMillis(500);

    private static final Duration KEEPALIVE = Duration.ofSeconds(3);

    private final ClusterMonitor monitor;
    private final ClusterObserver observer;

    public ClusterRoutes(ClusterMonitor monitor) {
        this.monitor = monitor;
        this.observer = monitor.observer();
    }

    /** Handles these routes, and gives all other requests to another handler. */
    public ApiHandler before(ApiHandler others) {
        return (request, info, user) ->
                PATHS.contains(request.path())
                        ? handle(request, info)
                        : others.handle(request, info, user);
    }

    private ApiReply handle(ApiRequest request, RequestInfo info) throws InterruptedException {
        if (!request.method().equals("GET") && !request.method().equals("HEAD")) {
            throw new ApiStatusException(ApiStatus.methodNotAllowed());
        }
        if (info.isWatch() && request.path().equals(CLUSTER)) {
            return new ApiReply.Streaming(200, JSON, monitor::watch);
        }
        if (info.isWatch()) {
            long after = after(request);
            return new ApiReply.Streaming(200, JSON, sink -> watchEvents(sink, after));
        }
        if (!request.path().equals(LEADERS)) {
            observer.refresh(PEER_WAIT);
        }
        ClusterView view = observer.view();
        ObjectNode document =
                switch (request.path()) {
                    case CLUSTER -> observer.document(view, PEER_WAIT);
                    case LEADERS -> LeadershipDocuments.leaders(view);
                    case MEMBERS -> LeadershipDocuments.members(view);
                    default -> events(view.self(), after(request));
                };
        return new ApiReply.Full(200, JSON, Json.write(document));
    }

    private long after(ApiRequest request) {
        String text = request.query().text("after");
        if (text.isEmpty()) {
            return 0;
        }
        if (!text.matches("[0-9]{1,18}")) {
            throw new ApiStatusException(
                    ApiStatus.badRequest("after must be the id of an event, not \"" + text + "\""));
        }
        long id = Long.parseLong(text);
        if (id > observer.events().lastId()) {
            throw new ApiStatusException(
                    ApiStatus.bare(
                            410,
                            "Expired",
                            "event "
                                    + id
                                    + " is not from this process; start again without after"));
        }
        return id;
    }

    private ObjectNode events(String server, long after) {
        ObjectNode root = JsonNodeFactory.instance.objectNode().put("server", server);
        var list = root.putArray("events");
        observer.events().after(after).forEach((id, event) -> list.add(event.toJson(id)));
        return root;
    }

    /** Ends when the log overtakes the reader, so that a stream never has a gap. */
    private void watchEvents(BodySink sink, long after) throws IOException, InterruptedException {
        EventLog log = observer.events();
        sink.onClose(log.changes()::signal);
        long sent = after;
        for (boolean first = true; sink.isOpen(); first = false) {
            long seen = log.changes().count();
            var events = log.after(sent);
            if (!first && !events.isEmpty() && events.firstKey() > sent + 1) {
                return;
            }
            for (var event : events.entrySet()) {
                sink.write(line(event.getValue().toJson(event.getKey())));
                sent = event.getKey();
            }
            sink.flush();
            if (!log.changes().await(seen, KEEPALIVE)) {
                sink.write(new byte[] {'\n'});
            }
        }
    }

    static byte[] line(ObjectNode document) {
        byte[] json = Json.write(document);
        byte[] line = Arrays.copyOf(json, json.length + 1);
        line[json.length] = '\n';
        return line;
    }
}
