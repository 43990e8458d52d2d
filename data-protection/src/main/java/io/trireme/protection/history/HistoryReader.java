package io.trireme.protection.history;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;

import io.trireme.api.codec.Json;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.registry.cache.StorageKeys;
import io.trireme.apiserver.registry.object.Author;
import io.trireme.protection.archive.ChangeHistory;
import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.KeyValue;
import io.trireme.store.Revision;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads an object's versions, or the list of changed objects, in one pass with bounded memory. */
record HistoryReader(ChangeHistory history, Permissions permissions) {
    /** Limits the versions that are held, and separately their diffs. */
    private static final long BYTES_MAX = 16 << 20;

    /** These change all the time, so a list has them only if it names their kind. */
    private static final Set<String> NOISE = Set.of("events", "leases.coordination.k8s.io");

    /** Every join and upgrade runs checks, and each deletes its temporary namespace. */
    private static final Pattern CHECK_NAMESPACE = Pattern.compile("trireme-check-[0-9a-f]{8}");

    /** A change with the entry that it replaced. */
    private record Step(Optional<KeyValue> before, ChangeHistory.Change change) {
        private long sizeBytes() {
            return Stream.concat(before.stream(), change.entry().stream())
                    .mapToLong(KeyValue::sizeBytes)
                    .sum();
        }
    }

    /** The newest changes of a key that the query asks for. */
    private static final class Window {
        private final HistoryQuery query;
        private final Deque<Step> steps = new ArrayDeque<>();
        private Optional<ChangeHistory.Change> first = Optional.empty();
        private Optional<KeyValue> last = Optional.empty();
        private long omitted;
        private long statusOnly;
        private long bytes;

        private Window(HistoryQuery query) {
            this.query = query;
        }

        /** The first change is set aside, because its predecessor is read after the pass. */
        private boolean add(ChangeHistory.Change change) {
            if (first.isEmpty()) {
                first = Optional.of(change);
            } else {
                add(new Step(last, change), steps::addLast);
            }
            last = change.entry();
            return true;
        }

        private void add(Step step, Consumer<Step> place) {
            if (!query.selects(step.change())) {
                return;
            }
            if (!query.all()
                    && DeclaredFields.of(tree(step.before()))
                            .equals(DeclaredFields.of(tree(step.change().entry())))) {
                statusOnly++;
                return;
            }
            place.accept(step);
            bytes += step.sizeBytes();
            // A step holds two versions.
            while (steps.size() > query.limit() || bytes > 2 * BYTES_MAX) {
                bytes -= steps.remove().sizeBytes();
                omitted++;
            }
        }

        private void addOldest(Step step) {
            boolean full = omitted > 0;
            add(step, steps::addFirst);
            // It must not be shown before a gap, even if it is small enough.
            if (full && step.equals(steps.peekFirst())) {
                steps.remove();
                omitted++;
            }
        }
    }

    ObjectHistory versions(ObjectId object, HistoryQuery query, boolean showSecrets)
            throws IOException {
        Revision visible = permissions.require(object);
        var window = new Window(query);
        history.changes(
                object.key(),
                query.since(),
                change -> visible.isAfter(change.revision()) || window.add(change));
        if (window.first.isPresent()) {
            window.addOldest(new Step(predecessor(object, window.first.get()), window.first.get()));
        }
        List<ChangeHistory.Span> spans = history.spans();
        Coverage coverage = Coverage.of(spans);
        if (window.first.isEmpty() && find(object, spans.getLast().last()).isEmpty()) {
            throw new ApiStatusException(
                    ApiStatus.bare(
                            404,
                            "NotFound",
                            object
                                    + " does not exist and has no history in that time; "
                                    + coverage.describe()));
        }
        var versions = new ArrayDeque<ObjectHistory.Version>();
        long chars = 0;
        for (Step step : window.steps) {
            versions.add(version(step, query.all(), object.is("secrets") && !showSecrets));
            chars += versions.getLast().diff().length();
            while (chars > BYTES_MAX) {
                chars -= versions.remove().diff().length();
                window.omitted++;
            }
        }
        return new ObjectHistory(
                object.resource().toString(),
                object.namespace(),
                object.name(),
                coverage,
                List.copyOf(versions),
                window.omitted,
                window.statusOnly);
    }

    /**
     * Returns an object as it was at a revision, without its managed fields.
     *
     * @throws ApiStatusException 404 if it did not exist, or the archive does not tell
     */
    JsonNode version(ObjectId object, Revision revision, boolean showSecrets) throws IOException {
        ObjectNode found =
                DeclaredFields.copyForMetadata(tree(Optional.of(require(object, revision))));
        found.withObject("/metadata").remove("managedFields");
        return object.is("secrets") && !showSecrets ? ObjectDiff.hidden(found, found, "") : found;
    }

    KeyValue require(ObjectId object, Revision revision) throws IOException {
        Revision visible = permissions.require(object);
        Optional<KeyValue> found =
                find(object, revision).filter(entry -> !visible.isAfter(entry.modified()));
        if (found.isEmpty()) {
            throw new ApiStatusException(
                    ApiStatus.bare(
                            404,
                            "NotFound",
                            "%s has no version at revision %s; %s"
                                    .formatted(
                                            object,
                                            revision.value(),
                                            Coverage.of(history.spans()).describe())));
        }
        return found.get();
    }

    private Optional<KeyValue> predecessor(ObjectId object, ChangeHistory.Change change)
            throws IOException {
        return action(change).equals("created")
                ? Optional.empty()
                : find(object, new Revision(change.revision().value() - 1));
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

    private static ObjectHistory.Version version(Step step, boolean all, boolean hideValues) {
        ChangeHistory.Change change = step.change();
        JsonNode before = tree(step.before());
        JsonNode after = tree(change.entry());
        boolean marked =
                after.path("metadata").has("deletionTimestamp")
                        && !before.path("metadata").has("deletionTimestamp");
        return new ObjectHistory.Version(
                change.revision().value(),
                change.time(),
                marked ? "terminating" : action(change),
                change.author(),
                marked ? "" : FieldManagers.writer(before, after),
                all
                        ? ObjectDiff.of(before, after, hideValues)
                        : ObjectDiff.of(
                                DeclaredFields.of(before), DeclaredFields.of(after), hideValues));
    }

    static JsonNode tree(Optional<KeyValue> entry) {
        return entry.map(one -> Json.parse(one.value().array())).orElse(MissingNode.getInstance());
    }

    /** A user only marks an object with finalizers, and the cluster removes it later. */
    private static boolean isUsersDeletion(ChangeHistory.Change change) {
        return !change.author().equals(Author.UNKNOWN)
                && !change.author().belongsToCluster()
                && change.entry()
                        .filter(entry -> entry.value().toUtf8().contains("\"deletionTimestamp\""))
                        .isPresent()
                && tree(change.entry()).path("metadata").has("deletionTimestamp");
    }

    private static String action(ChangeHistory.Change change) {
        return change.entry()
                .map(entry -> entry.version() == 1 ? "created" : "changed")
                .orElse("deleted");
    }

    private record Row(ObjectId object, Author author) {}

    /** The last change of each user to each of the objects that changed last. */
    private final class Listing {
        private final LinkedHashMap<Row, ChangeList.Item> items = new LinkedHashMap<>();

        /** The objects of the rows with a known author. Reports of their status add no row. */
        private final Multiset<ObjectId> authored = HashMultiset.create();

        private boolean truncated;
        private boolean filtered;

        private void add(ObjectId object, ChangeHistory.Change change, int limit) {
            if (!permissions.mayList(object, change.revision())) {
                filtered = true;
                return;
            }
            var row = new Row(object, change.author());
            boolean known = !change.author().equals(Author.UNKNOWN);
            if (!known && change.entry().isPresent() && authored.contains(object)) {
                return;
            }
            var item =
                    new ChangeList.Item(
                            object.resource().toString(),
                            object.namespace(),
                            object.name(),
                            change.revision().value(),
                            change.time(),
                            isUsersDeletion(change) ? "terminating" : action(change),
                            change.author());
            if (items.putLast(row, item) == null && known) {
                authored.add(object);
            }
            if (items.size() > limit) {
                Row oldest = items.pollFirstEntry().getKey();
                if (!oldest.author().equals(Author.UNKNOWN)) {
                    authored.remove(oldest.object());
                }
                truncated = true;
            }
        }
    }

    /** Visits the changes that a query selects, of one kind or of all but the noisy ones. */
    void select(
            Optional<Kinds.Kind> kind,
            HistoryQuery query,
            BiConsumer<ObjectId, ChangeHistory.Change> visitor)
            throws IOException {
        history.changes(
                keys(kind, query),
                query.since(),
                change -> {
                    if (query.selects(change)
                            && (!query.deleted()
                                    || change.entry().isEmpty()
                                    || isUsersDeletion(change))) {
                        ObjectId.find(change.key())
                                .filter(object ->
                                        kind.isPresent() || isListed(object, query.namespace()))
                                .ifPresent(object -> visitor.accept(object, change));
                    }
                    return true;
                });
    }

    static KeyRange keys(Optional<Kinds.Kind> kind, HistoryQuery query) {
        return kind.map(one ->
                        StorageKeys.prefix(one.stored(), one.namespaced() ? query.namespace() : ""))
                .map(prefix -> KeyRange.prefix(Bytes.utf8(prefix)))
                .orElse(ObjectId.ALL);
    }

    ChangeList list(Optional<Kinds.Kind> kind, HistoryQuery query) throws IOException {
        var listing = new Listing();
        select(kind, query, (object, change) -> listing.add(object, change, query.limit()));
        return new ChangeList(
                Coverage.of(history.spans()),
                List.copyOf(listing.items.values()),
                listing.truncated,
                listing.filtered);
    }

    private static boolean isListed(ObjectId object, String namespace) {
        String own = object.is("namespaces") ? object.name() : object.namespace();
        return !NOISE.contains(object.resource().toString())
                && (namespace.isEmpty()
                        ? !CHECK_NAMESPACE.matcher(own).matches()
                        : namespace.equals(own));
    }
}
