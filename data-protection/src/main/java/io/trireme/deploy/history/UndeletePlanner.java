package io.trireme.deploy.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.registry.object.Undecryptable;
import io.trireme.deploy.archive.ChangeHistory;
import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.KeyValue;
import io.trireme.store.Revision;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Reads the state before a deletion from the archive, and returns a page of its plan. */
record UndeletePlanner(
        ChangeHistory history, Kinds kinds, Permissions permissions, ObjectReader live) {
    private static final int OBJECTS_MAX = 100_000;
    private static final int PAGE_BYTES = 8 << 20;

    /**
     * @param atMost selects the last deletion that began at or before this revision
     * @param from the index of the page's first step
     */
    UndeletePlan plan(ObjectId target, Revision atMost, long from) throws IOException {
        permissions.require(target);
        List<Deletion> deletions = Deletion.lastTwo(history, target, atMost);
        List<ChangeHistory.Span> spans = history.spans();
        if (deletions.isEmpty() || !HistoryReader.covers(spans, deletions.getFirst().before())) {
            throw notFound(
                    "no deletion of " + target + " is recorded; " + Coverage.of(spans).describe());
        }
        Deletion deletion = deletions.getFirst();
        var notes = new ArrayList<String>();
        Selection selection = select(target, deletion, notes);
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
        left.keySet().removeIf(object -> !permissions.mayList(object.id()));
        var allowed = new ArrayList<PastObject>();
        var withheld = new TreeSet<String>();
        for (PastObject object : selection.restored()) {
            if (object.id().equals(target) || permissions.mayList(object.id())) {
                allowed.add(object);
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
        return new UndeletePlan(
                target.toString(),
                deletion.began().value(),
                deletion.time(),
                notes,
                steps(page(allowed, from), deletion.before()),
                allowed.size(),
                counted(left),
                withheld.isEmpty() && !selection.left().containsValue(PastObject.UNDECRYPTABLE));
    }

    private Selection select(ObjectId target, Deletion deletion, List<String> notes)
            throws IOException {
        var state = new ArrayList<PastObject>();
        history.state(
                ObjectId.ALL,
                deletion.before(),
                entry -> {
                    ObjectId.find(entry.key())
                            .filter(id -> mayBelong(target, id, entry))
                            .ifPresent(
                                    id -> {
                                        JsonNode object = Json.parse(entry.value().array());
                                        state.add(
                                                PastObject.of(
                                                        id, object, entry.value().sizeBytes()));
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

    private static List<PastObject> page(List<PastObject> all, long from) {
        var page = new ArrayList<PastObject>();
        long bytes = 0;
        for (long i = from; i < all.size() && bytes < PAGE_BYTES; i++) {
            page.add(all.get((int) i));
            bytes += page.getLast().sizeBytes();
        }
        return page;
    }

    private List<UndeletePlan.Step> steps(List<PastObject> page, Revision revision)
            throws IOException {
        var keys =
                page.stream()
                        .map(object -> object.id().key().start())
                        .collect(Collectors.toCollection(TreeSet::new));
        var values = new HashMap<Bytes, Bytes>();
        if (!keys.isEmpty()) {
            history.state(
                    new KeyRange(keys.first(), keys.last().next()),
                    revision,
                    entry -> {
                        if (keys.contains(entry.key())) {
                            values.put(entry.key(), entry.value());
                        }
                        return true;
                    });
        }
        var steps = new ArrayList<UndeletePlan.Step>();
        for (PastObject object : page) {
            steps.add(
                    step(
                            object.id(),
                            (ObjectNode)
                                    Json.parse(values.get(object.id().key().start()).array())));
        }
        return steps;
    }

    private UndeletePlan.Step step(ObjectId id, ObjectNode object) throws IOException {
        var ownerPaths = new TreeMap<String, String>();
        for (JsonNode owner : object.at("/metadata/ownerReferences")) {
            kinds.findOwner(owner.path("apiVersion").asString(""), owner.path("kind").asString(""))
                    .ifPresent(
                            kind ->
                                    ownerPaths.put(
                                            owner.path("uid").asString(""),
                                            kind.object(
                                                            id.namespace(),
                                                            owner.path("name").asString(""))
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
        left.forEach(
                (object, reason) -> {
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
