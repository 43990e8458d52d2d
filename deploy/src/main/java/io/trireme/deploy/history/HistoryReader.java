package io.trireme.deploy.history;

import io.trireme.api.codec.Json;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.registry.cache.StorageKeys;
import io.trireme.deploy.archive.ChangeHistory;
import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.KeyValue;
import io.trireme.store.Revision;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reads an object's versions, or the list of changed objects, in one pass with bounded memory. */
record HistoryReader(ChangeHistory history, Permissions permissions) {
    /** Limits the versions that are held, and separately their diffs. */
    private static final long BYTES_MAX = 16 << 20;

    /** These change all the time, so a list has them only if it names their kind. */
    private static final Set<String> NOISE = Set.of("events", "leases.coordination.k8s.io");

    /** The newest changes of a key, and the one before them. */
    private static final class Window {
        private final Deque<ChangeHistory.Change> changes = new ArrayDeque<>();
        private Optional<ChangeHistory.Change> previous = Optional.empty();
        private long omitted;
        private long bytes;

        private void add(ChangeHistory.Change change, int limit) {
            changes.add(change);
            bytes += size(change);
            while (changes.size() > limit || bytes > BYTES_MAX) {
                previous = Optional.of(changes.remove());
                bytes -= size(previous.get());
                omitted++;
            }
        }

        private static long size(ChangeHistory.Change change) {
            return change.entry().map(KeyValue::sizeBytes).orElse(0L);
        }
    }

    ObjectHistory versions(ObjectId object, HistoryQuery query, boolean showSecrets)
            throws IOException {
        permissions.require(object);
        var window = new Window();
        history.changes(
                object.key(),
                query.since(),
                change -> {
                    window.add(change, query.limit());
                    return true;
                });
        List<ChangeHistory.Span> spans = history.spans();
        Coverage coverage = Coverage.of(spans);
        if (window.changes.isEmpty() && find(object, spans.getLast().last()).isEmpty()) {
            throw new ApiStatusException(
                    ApiStatus.bare(
                            404,
                            "NotFound",
                            object
                                    + " does not exist and has no history in that time; "
                                    + coverage.describe()));
        }
        var versions = new ArrayDeque<ObjectHistory.Version>();
        JsonNode before = tree(predecessor(object, window));
        long chars = 0;
        for (var change : window.changes) {
            JsonNode after = tree(change.entry());
            versions.add(version(change, before, after, object.is("secrets") && !showSecrets));
            chars += versions.getLast().diff().length();
            while (chars > BYTES_MAX) {
                chars -= versions.remove().diff().length();
                window.omitted++;
            }
            before = after;
        }
        return new ObjectHistory(
                object.resource().toString(),
                object.namespace(),
                object.name(),
                coverage,
                List.copyOf(versions),
                window.omitted);
    }

    private Optional<KeyValue> predecessor(ObjectId object, Window window) throws IOException {
        if (window.previous.isPresent()) {
            return window.previous.get().entry();
        }
        return window.changes.isEmpty() || action(window.changes.getFirst()).equals("created")
                ? Optional.empty()
                : find(object, new Revision(window.changes.getFirst().revision().value() - 1));
    }

    private Optional<KeyValue> find(ObjectId object, Revision revision) throws IOException {
        var found = new ArrayList<KeyValue>();
        if (covers(history.spans(), revision)) {
            history.state(object.key(), revision, found::add);
        }
        return found.stream().findFirst();
    }

    static boolean covers(List<ChangeHistory.Span> spans, Revision revision) {
        return spans.stream()
                .anyMatch(
                        span -> !span.first().isAfter(revision) && !revision.isAfter(span.last()));
    }

    private static ObjectHistory.Version version(
            ChangeHistory.Change change, JsonNode before, JsonNode after, boolean hideValues) {
        boolean marked =
                after.path("metadata").has("deletionTimestamp")
                        && !before.path("metadata").has("deletionTimestamp");
        return new ObjectHistory.Version(
                change.revision().value(),
                change.time(),
                marked ? "terminating" : action(change),
                marked ? "" : FieldManagers.writer(before, after),
                ObjectDiff.of(before, after, hideValues));
    }

    private static JsonNode tree(Optional<KeyValue> entry) {
        return entry.map(one -> Json.parse(one.value().array())).orElse(MissingNode.getInstance());
    }

    private static String action(ChangeHistory.Change change) {
        return change.entry()
                .map(entry -> entry.version() == 1 ? "created" : "changed")
                .orElse("deleted");
    }

    /** The last change of each of the objects that changed last. */
    private final class Listing {
        private final LinkedHashMap<ObjectId, ChangeList.Item> items = new LinkedHashMap<>();
        private boolean truncated;
        private boolean filtered;

        private void add(ObjectId object, ChangeHistory.Change change, int limit) {
            if (!permissions.mayList(object)) {
                filtered = true;
                return;
            }
            items.putLast(
                    object,
                    new ChangeList.Item(
                            object.resource().toString(),
                            object.namespace(),
                            object.name(),
                            change.revision().value(),
                            change.time(),
                            action(change)));
            if (items.size() > limit) {
                items.pollFirstEntry();
                truncated = true;
            }
        }
    }

    ChangeList list(Optional<Kinds.Kind> kind, HistoryQuery query) throws IOException {
        KeyRange keys =
                kind.map(
                                one ->
                                        StorageKeys.prefix(
                                                one.stored(),
                                                one.namespaced() ? query.namespace() : ""))
                        .map(prefix -> KeyRange.prefix(Bytes.utf8(prefix)))
                        .orElse(ObjectId.ALL);
        var listing = new Listing();
        history.changes(
                keys,
                query.since(),
                change -> {
                    if (!query.deleted() || change.entry().isEmpty()) {
                        ObjectId.find(change.key())
                                .filter(
                                        object ->
                                                kind.isPresent()
                                                        || isListed(object, query.namespace()))
                                .ifPresent(object -> listing.add(object, change, query.limit()));
                    }
                    return true;
                });
        return new ChangeList(
                Coverage.of(history.spans()),
                List.copyOf(listing.items.values()),
                listing.truncated,
                listing.filtered);
    }

    private static boolean isListed(ObjectId object, String namespace) {
        return !NOISE.contains(object.resource().toString())
                && (namespace.isEmpty()
                        || namespace.equals(
                                object.is("namespaces") ? object.name() : object.namespace()));
    }
}
