package io.trireme.protection.history;

import com.google.common.collect.Comparators;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.protection.archive.ChangeHistory;
import io.trireme.store.KeyRange;
import io.trireme.store.Revision;

import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The planner of reverts. It uses only the archive's last span, since a gap could hide somebody's
 * change.
 */
record RevertPlanner(ChangeHistory history, Permissions permissions) {
    private static final int OBJECTS_MAX = 1_000;
    private static final long BYTES_MAX = 32 << 20;

    /**
     * Plans the return of one object to an earlier version.
     *
     * @param revision empty for the version before the last change that was not the cluster's own
     * @throws ApiStatusException 404 if the archive has no such version
     */
    RevertPlan ofObject(ObjectId object, Optional<Revision> revision) throws IOException {
        ChangeHistory.Span span = lastSpan();
        Revision start =
                Comparators.max(
                        span.first(), new Revision(permissions.require(object).value() - 1));
        Trail trail =
                follow(
                                object.key(),
                                Set.of(object),
                                Optional.empty(),
                                Comparators.min(start, span.last()),
                                span.firstTime())
                        .get(object);
        if (revision.isPresent()) {
            trail.aimAt(new HistoryReader(history, permissions).require(object, revision.get()));
        } else if (!trail.hasChange()) {
            throw new ApiStatusException(
                    ApiStatus.bare(
                            404,
                            "NotFound",
                            "no user's change of %s is recorded; %s"
                                    .formatted(object, Coverage.of(List.of(span)).describe())));
        }
        return new RevertPlan(trail.findStep().stream().toList(), List.of());
    }

    /** Plans the undoing of the changes that the query's user has made since its time. */
    RevertPlan ofUser(Optional<Kinds.Kind> kind, HistoryQuery query) throws IOException {
        ChangeHistory.Span span = lastSpan();
        var notes = new LinkedHashSet<String>();
        if (query.since().isBefore(span.firstTime())) {
            notes.add(
                    "Changes before %s are not undone, because the archive is whole only from then on."
                            .formatted(span.firstTime().truncatedTo(ChronoUnit.SECONDS)));
        }
        var firstChanges = new LinkedHashMap<ObjectId, ChangeHistory.Change>();
        new HistoryReader(history, permissions)
                .select(
                        kind,
                        query,
                        (object, change) -> {
                            if (!permissions.mayList(object, change.revision())) {
                                notes.add("Objects whose history you may not list are left out.");
                            } else if (change.revision().isAfter(span.first())) {
                                firstChanges.putIfAbsent(
                                        object,
                                        new ChangeHistory.Change(
                                                change.key(),
                                                change.revision(),
                                                change.time(),
                                                Optional.empty()));
                                requireSmall(firstChanges.size() <= OBJECTS_MAX);
                            }
                        });
        if (firstChanges.isEmpty()) {
            return new RevertPlan(List.of(), List.copyOf(notes));
        }
        ChangeHistory.Change first = firstChanges.firstEntry().getValue();
        var trails =
                follow(
                        HistoryReader.keys(kind, query),
                        firstChanges.keySet(),
                        Optional.of(query.user()),
                        new Revision(first.revision().value() - 1),
                        query.since());
        return new RevertPlan(
                trails.values().stream()
                        .flatMap(trail -> trail.findStep().stream())
                        .sorted(Comparator.comparingLong(RevertPlan.Step::revision).reversed())
                        .toList(),
                List.copyOf(notes));
    }

    private Map<ObjectId, Trail> follow(
            KeyRange keys,
            Set<ObjectId> objects,
            Optional<String> user,
            Revision start,
            Instant since)
            throws IOException {
        var trails = new HashMap<ObjectId, Trail>();
        var bytes = new AtomicLong();
        history.state(
                keys,
                start,
                entry -> {
                    ObjectId.find(entry.key())
                            .filter(objects::contains)
                            .ifPresent(id -> {
                                trails.put(id, new Trail(id, user, Optional.of(entry)));
                                requireSmall(bytes.addAndGet(entry.sizeBytes()) <= BYTES_MAX);
                            });
                    return true;
                });
        objects.forEach(id -> trails.putIfAbsent(id, new Trail(id, user, Optional.empty())));
        history.changes(
                keys,
                since,
                change -> {
                    ObjectId.find(change.key())
                            .filter(_ -> change.revision().isAfter(start))
                            .map(trails::get)
                            .ifPresent(trail -> {
                                long held = trail.sizeBytes();
                                trail.add(change);
                                requireSmall(
                                        bytes.addAndGet(trail.sizeBytes() - held) <= BYTES_MAX);
                            });
                    return true;
                });
        return trails;
    }

    private ChangeHistory.Span lastSpan() throws IOException {
        List<ChangeHistory.Span> spans = history.spans();
        var _ = Coverage.of(spans); // It rejects an empty archive.
        return spans.getLast();
    }

    private static void requireSmall(boolean fits) {
        if (!fits) {
            throw new ApiStatusException(
                    ApiStatus.badRequest(
                            "one revert takes at most %d objects and %d MiB; name a kind or a namespace, or a later time"
                                    .formatted(OBJECTS_MAX, BYTES_MAX >> 20)));
        }
    }
}
