package io.trireme.protection.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.registry.object.Undecryptable;
import io.trireme.protection.archive.ChangeHistory;
import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.KeyValue;
import io.trireme.store.Revision;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/** Reads the state before a deletion from the archive, and writes its plan. */
record UndeletePlanner(
        ChangeHistory history, Kinds kinds, Permissions permissions, ObjectReader live) {
    private static final int OBJECTS_MAX = 100_000;

    /**
     * A plan without the bodies of its objects.
     *
     * @param head has no steps
     * @param indexes of the steps, by their keys
     */
    record Outline(UndeletePlan head, NavigableMap<Bytes, Integer> indexes) {}

    /**
     * @param atMost selects the last deletion that began at or before this revision
     */
    Outline plan(ObjectId target, Revision atMost) throws IOException {
        Revision visible = permissions.require(target);
        List<Deletion> deletions = Deletion.lastTwo(history, target, visible, atMost);
        List<ChangeHistory.Span> spans = history.spans();
        if (deletions.isEmpty() || !HistoryReader.covers(spans, deletions.getFirst().before())) {
            throw notFound(
                    "no deletion of " + target + " is recorded; " + Coverage.of(spans).describe());
        }
        Deletion deletion = deletions.getFirst();
        var notes = new ArrayList<String>();
        var namespaceUids = new TreeMap<String, String>();
        Selection selection = select(target, deletion, notes, namespaceUids);
        if (spans.subList(0, spans.size() - 1).stream()
                .map(ChangeHistory.Span::last)
                .anyMatch(end -> !deletion.before().isAfter(end) && atMost.isAfter(end))) {
            notes.add(UndeletePlan.GAP_FOLLOWS);
        }
        if (deletions.size() > 1) {
            notes.add(
                    "It was also deleted earlier; --revision "
                            + deletions.getLast().began()
                            + " selects that deletion.");
        }
        var left = new LinkedHashMap<>(selection.left());
        left.keySet().removeIf(object -> !permissions.mayList(object.id(), deletion.before()));
        var indexes = new TreeMap<Bytes, Integer>();
        var namespaces = new HashSet<String>();
        var withheld = new TreeSet<String>();
        for (PastObject object : selection.restored()) {
            if (object.id().equals(target) || permissions.mayList(object.id(), deletion.before())) {
                indexes.put(object.id().key().start(), indexes.size());
                namespaces.add(
                        object.id().is("namespaces")
                                ? object.id().name()
                                : object.id().namespace());
            } else {
                withheld.add(object.id().resource().toString());
            }
        }
        if (!withheld.isEmpty()) {
            notes.add(
                    "Left out, because you may not list their history: "
                            + String.join(", ", withheld)
                            + ".");
        }
        namespaceUids.keySet().retainAll(namespaces);
        var head =
                new UndeletePlan(
                        target.toString(),
                        deletion.began().value(),
                        deletion.time(),
                        notes,
                        List.of(),
                        indexes.size(),
                        namespaceUids,
                        counted(left),
                        withheld.isEmpty()
                                && !selection.left().containsValue(PastObject.UNDECRYPTABLE));
        return new Outline(head, indexes);
    }

    private Selection select(
            ObjectId target,
            Deletion deletion,
            List<String> notes,
            Map<String, String> namespaceUids)
            throws IOException {
        var state = new ArrayList<PastObject>();
        history.state(
                ObjectId.ALL,
                deletion.before(),
                entry -> {
                    Optional<ObjectId> found = ObjectId.find(entry.key());
                    found.filter(id -> id.is("namespaces"))
                            .ifPresent(id -> namespaceUids.put(id.name(), uid(entry)));
                    found.filter(id -> mayBelong(target, id, entry))
                            .ifPresent(id -> {
                                JsonNode object = Json.parse(entry.value().array());
                                state.add(PastObject.of(id, object));
                                if (id.equals(target)) {
                                    check(target, object, notes);
                                }
                            });
                    return state.size() <= OBJECTS_MAX;
                });
        if (state.size() > OBJECTS_MAX) {
            throw new ApiStatusException(
                    ApiStatus.tooLarge(
                            "an undelete considers at most "
                                    + OBJECTS_MAX
                                    + " objects; restore the cluster to revision "
                                    + deletion.before()
                                    + " instead"));
        }
        PastObject root =
                state.stream()
                        .filter(object -> object.id().equals(target))
                        .findFirst()
                        .orElseThrow(() -> notFound("the archive has no version of " + target));
        var namespaced = new HashSet<PastObject.Owner>();
        for (PastObject object : state) {
            for (PastObject.Owner owner : object.owners()) {
                if (kinds.findOwner(owner.apiVersion(), owner.kind())
                        .filter(Kinds.Kind::namespaced)
                        .isPresent()) {
                    namespaced.add(owner);
                }
            }
        }
        return Selection.of(root, state, namespaced::contains);
    }

    static String uid(KeyValue entry) {
        return Json.parse(entry.value().array()).at("/metadata/uid").asString("");
    }

    private static void check(ObjectId target, JsonNode object, List<String> notes) {
        if (object.at("/metadata/annotations").has(Undecryptable.ANNOTATION)) {
            throw notFound("no key decrypts the archived version of " + target);
        }
        if (object.path("metadata").has("deletionTimestamp")) {
            notes.add(
                    "The archive lacks the start of this deletion. What was gone by then does not come back.");
        }
    }

    /** Saves parsing the objects that can be neither contents, dependents nor their volumes. */
    private static boolean mayBelong(ObjectId target, ObjectId id, KeyValue entry) {
        if (id.equals(target) || id.is("persistentvolumes")) {
            return true;
        }
        if (id.is("events") || Selection.contains(target, id)) {
            return !id.is("events");
        }
        boolean mayBeOwned =
                target.namespace().isEmpty() || target.namespace().equals(id.namespace());
        if (target.is("namespaces")) {
            mayBeOwned = id.namespace().isEmpty();
        }
        return mayBeOwned
                && new String(entry.value().array(), UTF_8).contains("\"ownerReferences\"");
    }

    /** The receiver of a plan's lines. */
    interface Lines {
        void write(byte[] line) throws IOException;
    }

    /** Writes the lines of a plan, with one object in memory at a time. */
    void write(Outline outline, Lines client) throws IOException {
        client.write(line(JsonMapper.shared().valueToTree(outline.head())));
        NavigableMap<Bytes, Integer> indexes = outline.indexes();
        history.state(
                new KeyRange(indexes.firstKey(), indexes.lastKey().next()),
                new Revision(outline.head().revision() - 1),
                entry -> {
                    if (indexes.containsKey(entry.key())) {
                        try {
                            UndeletePlan.Step step =
                                    step(
                                            ObjectId.find(entry.key()).orElseThrow(),
                                            (ObjectNode) Json.parse(entry.value().array()));
                            client.write(
                                    line(step.toJson().put("index", indexes.get(entry.key()))));
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    }
                    return true;
                });
    }

    static byte[] line(JsonNode value) {
        byte[] json = Json.write(value);
        byte[] line = Arrays.copyOf(json, json.length + 1);
        line[json.length] = '\n';
        return line;
    }

    private UndeletePlan.Step step(ObjectId id, ObjectNode object) throws IOException {
        var ownerPaths = new TreeMap<String, String>();
        for (JsonNode owner : object.at("/metadata/ownerReferences")) {
            kinds.findOwner(owner.path("apiVersion").asString(""), owner.path("kind").asString(""))
                    .ifPresent(kind ->
                            ownerPaths.put(
                                    owner.path("uid").asString(""),
                                    kind.object(id.namespace(), owner.path("name").asString(""))
                                            .path(kind.version().toString())));
        }
        VolumeData data =
                id.is("persistentvolumes") ? VolumeData.of(object, live) : VolumeData.UNTOUCHED;
        return new UndeletePlan.Step(
                id.resource().toString(),
                id.namespace(),
                id.name(),
                id.path(object.path("apiVersion").asString("")),
                object,
                ownerPaths,
                data.lost(),
                data.note());
    }

    private static List<UndeletePlan.Left> counted(Map<PastObject, String> left) {
        var counts = new TreeMap<String, UndeletePlan.Left>();
        left.forEach((object, reason) -> {
            String resource = object.id().resource().toString();
            counts.merge(
                    reason + resource,
                    new UndeletePlan.Left(resource, 1, reason),
                    (sum, _) -> new UndeletePlan.Left(resource, sum.count() + 1, reason));
        });
        return List.copyOf(counts.values());
    }

    private static ApiStatusException notFound(String message) {
        return new ApiStatusException(ApiStatus.bare(404, "NotFound", message));
    }
}
