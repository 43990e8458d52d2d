package io.trireme.protection.history;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.api.users.UserCertificates;
import io.trireme.protection.archive.ChangeHistory;
import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.KeyValue;
import io.trireme.store.Revision;

import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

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
        Revision visible = permissions.require(object);
        var trail = new Trail(object, Optional.empty(), visible);
        follow(object.key(), Map.of(object, trail), span.first(), span.firstTime());
        if (revision.isPresent()) {
            KeyValue version =
                    new HistoryReader(history, permissions).require(object, revision.get());
            if (HistoryReader.tree(Optional.of(version))
                    .path("metadata")
                    .has("deletionTimestamp")) {
                throw new ApiStatusException(
                        ApiStatus.badRequest(
                                object
                                        + " was being deleted at that revision; choose an earlier one"));
            }
            if (!trail.aimAt(version)) {
                throw new ApiStatusException(
                        ApiStatus.bare(
                                404,
                                "NotFound",
                                object
                                        + " no longer exists; bring it back with `trireme undelete` first"));
            }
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
        var trails = new HashMap<ObjectId, Trail>();
        var start = new AtomicLong(Long.MAX_VALUE);
        new HistoryReader(history, permissions)
                .select(
                        kind,
                        query,
                        (object, change) -> {
                            if (!permissions.mayList(object, change.revision())) {
                                notes.add("Objects whose history you may not list are left out.");
                            } else if (change.revision().isAfter(span.first())
                                    && !isUserRecord(object)) {
                                trails.putIfAbsent(
                                        object,
                                        new Trail(
                                                object,
                                                Optional.of(query.user()),
                                                change.revision()));
                                start.accumulateAndGet(change.revision().value() - 1, Math::min);
                                requireSmall(trails.size() <= OBJECTS_MAX);
                            }
                        });
        if (trails.isEmpty()) {
            notes.add("No change by this user is recorded in that time.");
            return new RevertPlan(List.of(), List.copyOf(notes));
        }
        follow(HistoryReader.keys(kind, query), trails, new Revision(start.get()), query.since());
        var steps =
                trails.values().stream()
                        .flatMap(trail -> trail.findStep().stream())
                        .sorted(Comparator.comparingLong(RevertPlan.Step::revision).reversed())
                        .toList();
        boolean undeletes =
                steps.stream().anyMatch(step -> step.action() == RevertPlan.Action.UNDELETE);
        // What is gone already needs deleting only if an undelete may bring it back.
        return new RevertPlan(
                steps.stream()
                        .filter(step -> undeletes || !step.deletes() || step.planned() != 0)
                        .toList(),
                List.copyOf(notes));
    }

    /** Undoing the creation of such a record would undo a later revocation. */
    private static boolean isUserRecord(ObjectId object) {
        return object.is("configmaps")
                && object.namespace().equals(UserCertificates.NAMESPACE)
                && object.name().startsWith(UserCertificates.NAME_PREFIX);
    }

    private void follow(KeyRange keys, Map<ObjectId, Trail> trails, Revision start, Instant since)
            throws IOException {
        var bytes = new AtomicLong();
        BiConsumer<Bytes, Consumer<Trail>> update =
                (key, change) ->
                        ObjectId.find(key)
                                .map(trails::get)
                                .ifPresent(trail -> {
                                    long held = trail.sizeBytes();
                                    change.accept(trail);
                                    requireSmall(
                                            bytes.addAndGet(trail.sizeBytes() - held) <= BYTES_MAX);
                                });
        history.state(
                keys,
                start,
                entry -> {
                    update.accept(entry.key(), trail -> trail.advance(Optional.of(entry)));
                    return true;
                });
        history.changes(
                keys,
                since,
                change -> {
                    if (change.revision().isAfter(start)) {
                        update.accept(change.key(), trail -> trail.add(change));
                    }
                    return true;
                });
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
