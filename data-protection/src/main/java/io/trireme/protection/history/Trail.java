package io.trireme.protection.history;

import io.trireme.api.patch.MergePatch;
import io.trireme.apiserver.registry.object.Author;
import io.trireme.apiserver.registry.object.Undecryptable;
import io.trireme.protection.archive.ChangeHistory;
import io.trireme.protection.history.RevertPlan.Action;
import io.trireme.store.KeyValue;
import io.trireme.store.Revision;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The course of one object through the changes that a revert looks at, and the step that undoes
 * some of them.
 */
final class Trail {
    private static final Set<String> HOLD_DATA =
            Set.of(
                    "namespaces",
                    "persistentvolumeclaims",
                    "persistentvolumes",
                    "customresourcedefinitions.apiextensions.k8s.io");

    private final ObjectId id;

    /** Empty to undo only the last change that was not the cluster's own. */
    private final Optional<String> user;

    /** Earlier changes are not undone, because the caller may not see them. */
    private final Revision first;

    /** The last version that was not being deleted. */
    private Optional<KeyValue> last = Optional.empty();

    private boolean exists;

    /** The object before the first change to undo; empty if that created it. */
    private Optional<KeyValue> before = Optional.empty();

    /** The merge patches that undo the changes, newest first. */
    private final Deque<ObjectNode> undo = new ArrayDeque<>();

    private long undoBytes;

    /** The revision of the last change to undo; 0 if there is none. */
    private long revision;

    /** Whether that change deleted the object. */
    private boolean deleted;

    /** The first change by somebody else since. */
    private Optional<ChangeHistory.Change> foreign = Optional.empty();

    Trail(ObjectId id, Optional<String> user, Revision first) {
        this.id = id;
        this.user = user;
        this.first = first;
    }

    /** Takes the next state, and returns the object unless it is gone or being deleted. */
    JsonNode advance(Optional<KeyValue> entry) {
        JsonNode object = HistoryReader.tree(entry);
        exists = entry.isPresent() && !object.path("metadata").has("deletionTimestamp");
        last = exists ? entry : last;
        return exists ? object : MissingNode.getInstance();
    }

    void add(ChangeHistory.Change change) {
        Optional<KeyValue> previous = last;
        boolean existed = exists;
        JsonNode old = HistoryReader.tree(previous);
        JsonNode now = advance(change.entry());
        boolean same =
                existed == exists
                        && (!exists || DeclaredFields.of(old).equals(DeclaredFields.of(now)));
        if (same || first.isAfter(change.revision())) {
            return;
        }
        Author author = change.author();
        if (user.map(author::involves).orElse(!exists || !author.belongsToCluster())) {
            if (revision == 0 || user.isEmpty()) {
                before = previous.filter(_ -> existed);
                undo.clear();
                undoBytes = 0;
            }
            if (exists && before.isPresent()) {
                undo.push(patchBetween(now, old));
                undoBytes += undo.getFirst().toString().length();
            }
            deleted = !exists;
            revision = change.revision().value();
        } else if (revision != 0
                && foreign.isEmpty()
                && user.isPresent()
                && !author.belongsToCluster()
                && !author.equals(Author.UNKNOWN)) {
            foreign = Optional.of(change);
        }
    }

    /**
     * Makes the step lead to this version from the last one, whoever has changed it.
     *
     * @return false if the object is gone, and its deletion was not seen
     */
    boolean aimAt(KeyValue version) {
        deleted &= !exists;
        if (!exists && !deleted) {
            return false;
        }
        before = Optional.of(version);
        undo.clear();
        undo.push(patchBetween(HistoryReader.tree(last), HistoryReader.tree(before)));
        revision = Math.max(revision, version.modified().value());
        return true;
    }

    boolean hasChange() {
        return revision != 0;
    }

    long sizeBytes() {
        return undoBytes
                + Stream.of(before, last)
                        .flatMap(Optional::stream)
                        .mapToLong(KeyValue::sizeBytes)
                        .sum();
    }

    /**
     * Empty if the object already is as it should be. A step for an object that went with its
     * namespace or owner applies only once that is back.
     */
    Optional<RevertPlan.Step> findStep() {
        if (!hasChange() || (before.isEmpty() && deleted)) {
            return Optional.empty();
        }
        JsonNode latest = HistoryReader.tree(last);
        if (before.isEmpty()) {
            return Optional.of(
                    step(
                            holdsData(latest) ? Action.DELETE_WITH_DATA : Action.DELETE,
                            noPatch(),
                            ""));
        }
        JsonNode original = HistoryReader.tree(before);
        if (exists
                && foreign.isEmpty()
                && user.isPresent()
                && HOLD_DATA.contains(id.resource().toString())
                && !uid(original).equals(uid(latest))) {
            return Optional.of(
                    leave(
                            "it was deleted and created again, so its contents need `trireme undelete`"));
        }
        ObjectNode present = DeclaredFields.settable(latest);
        ObjectNode wanted = present;
        for (ObjectNode patch :
                deleted && exists && foreign.isPresent()
                        ? List.of(patchBetween(latest, original))
                        : undo) {
            wanted = MergePatch.apply(patch, wanted);
        }
        ObjectNode patch = MergePatch.between(present, wanted);
        // A controller has replaced what it owns, and the replacement may have another name.
        boolean replaced =
                !exists
                        && user.isPresent()
                        && isControlled(original)
                        && !id.is("secrets")
                        && !id.is("persistentvolumeclaims");
        return replaced || (patch.isEmpty() && (exists || !deleted))
                ? Optional.empty()
                : Optional.of(
                        step(
                                deleted && !exists ? Action.UNDELETE : Action.PATCH,
                                patch,
                                ObjectDiff.of(shown(present), shown(wanted), id.is("secrets"))));
    }

    /**
     * The owners of an earlier object of this name may be gone, and would have this one collected.
     */
    private static ObjectNode patchBetween(JsonNode from, JsonNode to) {
        ObjectNode patch =
                MergePatch.between(DeclaredFields.settable(from), DeclaredFields.settable(to));
        if (!uid(from).equals(uid(to)) && patch.path("metadata") instanceof ObjectNode metadata) {
            metadata.remove("ownerReferences");
        }
        return patch;
    }

    private static ObjectNode shown(ObjectNode settable) {
        ObjectNode copy = DeclaredFields.copyForMetadata(settable);
        copy.withObject("/metadata").removeIf(field -> field.isObject() && field.isEmpty());
        return copy;
    }

    private RevertPlan.Step step(Action action, ObjectNode patch, String diff) {
        if (foreign.isPresent()) {
            return leave(
                    "%s has changed it since, at revision %s"
                            .formatted(foreign.get().author(), foreign.get().revision().value()));
        }
        boolean unreadable =
                Stream.of(before, last)
                        .anyMatch(entry ->
                                HistoryReader.tree(entry)
                                        .at("/metadata/annotations")
                                        .has(Undecryptable.ANNOTATION));
        return unreadable
                ? leave("no key decrypts one of its versions")
                : describe(action, patch, diff);
    }

    private RevertPlan.Step leave(String obstacle) {
        return describe(Action.LEAVE, noPatch(), obstacle);
    }

    private RevertPlan.Step describe(Action action, ObjectNode patch, String detail) {
        String path = id.path(HistoryReader.tree(last).path("apiVersion").asString(""));
        long planned = exists ? last.orElseThrow().modified().value() : 0;
        return new RevertPlan.Step(
                action,
                id.resource().toString(),
                id.namespace(),
                id.name(),
                path,
                revision,
                planned,
                patch,
                detail);
    }

    /** An operator may delete volumes or a database with its custom object. */
    private boolean holdsData(JsonNode object) {
        return HOLD_DATA.contains(id.resource().toString())
                || !Kinds.isBuiltIn(id.resource())
                || object.at("/spec/persistentVolumeClaimRetentionPolicy/whenDeleted")
                        .asString("")
                        .equals("Delete");
    }

    private static boolean isControlled(JsonNode object) {
        return object.at("/metadata/ownerReferences")
                .valueStream()
                .anyMatch(owner -> owner.path("controller").asBoolean(false));
    }

    private static JsonNode uid(JsonNode object) {
        return object.at("/metadata/uid");
    }

    private static ObjectNode noPatch() {
        return JsonNodeFactory.instance.objectNode();
    }
}
