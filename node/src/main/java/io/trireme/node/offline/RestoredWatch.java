package io.trireme.node.offline;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.client.ApiStream;
import io.trireme.client.json.ObjectCodec;
import io.trireme.node.RestoredVersion;

import tools.jackson.databind.node.JsonNodeFactory;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** A watch of the saved state. It expires when a server responds, so its reader lists again. */
final class RestoredWatch implements ApiStream {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final String INITIAL_EVENTS_END =
            """
            {"type":"BOOKMARK","object":{"metadata":{"resourceVersion":"%s",\
            "annotations":{"k8s.io/initial-events-end":"true"}}}}\
            """
                    .formatted(RestoredVersion.FIRST);
    private static final String EXPIRED =
            """
            {"type":"ERROR","object":{"kind":"Status","status":"Failure","code":410,\
            "reason":"Expired","message":"an API server responds again"}}\
            """;

    private final ServerContact contact;
    private final Supplier<List<?>> changes;
    private final Queue<byte[]> pending = new ArrayDeque<>();
    private volatile boolean closed;

    /**
     * @param changes returns the objects that were modified since its last call
     */
    RestoredWatch(ServerContact contact, Supplier<List<?>> changes) {
        this.contact = contact;
        this.changes = changes;
    }

    RestoredWatch beginningWith(List<?> objects) {
        objects.forEach(object -> add("ADDED", object));
        pending.add(INITIAL_EVENTS_END.getBytes(UTF_8));
        return this;
    }

    private void add(String type, Object object) {
        var event = JsonNodeFactory.instance.objectNode().put("type", type);
        pending.add(ObjectCodec.write(event.set("object", ObjectCodec.toTree(object))));
    }

    @Override
    public int status() {
        return 200;
    }

    @Override
    public SortedMap<String, String> headers() {
        return new TreeMap<>();
    }

    @Override
    public Optional<byte[]> nextLine() throws InterruptedException {
        while (!closed) {
            if (contact.awaitOnline(pending.isEmpty() ? POLL_INTERVAL : Duration.ZERO)) {
                closed = true;
                return Optional.of(EXPIRED.getBytes(UTF_8));
            }
            if (!pending.isEmpty()) {
                return Optional.of(pending.remove());
            }
            changes.get().forEach(object -> add("MODIFIED", object));
        }
        return Optional.empty();
    }

    @Override
    public void close() {
        closed = true;
    }
}
