package io.trireme.protection.history;

import io.trireme.api.patch.MergePatch;
import io.trireme.apiserver.registry.object.Author;
import io.trireme.apiserver.registry.object.Undecryptable;
import io.trireme.protection.archive.ChangeHistory;
import io.trireme.protection.history.RevertPlan.Action;
import io.trireme.store.KeyValue;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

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

    private Optional<KeyValue> current;

    /** The object before the first change to undo, and after the last that did not delete it. */
    private Optional<KeyValue> before = Optional.empty();

    private Optional<KeyValue> after = Optional.empty();

    /** The revision of the last change to undo; 0 if there is none. */
    private long revision;

    private boolean deleted;

    /** The first change by somebody else since. */
    private Optional<ChangeHistory.Change> foreign = Optional.empty();

    Trail(ObjectId id, Optional<String> user, Optional<KeyValue> start) {
        this.id = id;
        this.user = user;
        this.current = start;
    }

    void add(ChangeHistory.Change change) {
        Optional<KeyValue> previous = current;
        current = change.entry();
        JsonNode old = living(previous);
        JsonNode now = living(current);
        if (DeclaredFields.of(old).equals(DeclaredFields.of(now))) {
            return;
        }
        Author author = change.author();
        if (user.map(author::involves).orElse(now.isMissingNode() || !author.belongsToCluster())) {
            if (revision == 0 || user.isEmpty()) {
                before = previous;
            }
            deleted = now.isMissingNode();
            after = deleted ? previous : current;
            revision = change.revision().value();
        } else if (revision != 0
                && foreign.isEmpty()
                && user.isPresent()
                && !author.belongsToCluster()
                && !author.equals(Author.UNKNOWN)) {
            foreign = Optional.of(change);
        }
    }

    /** Makes the step lead to this version from the present one, whoever changed it. */
    void aimAt(KeyValue version) {
        before = Optional.of(version);
        if (!deleted) {
            after = current;
        }
        revision = Math.max(revision, version.modified().value());
    }

    boolean hasChange() {
        return revision != 0;
    }

    long sizeBytes() {
        return Stream.of(before, after, current)
                .flatMap(Optional::stream)
                .mapToLong(KeyValue::sizeBytes)
                .sum();
    }

    /** Empty if the object already is as it should be. */
    Optional<RevertPlan.Step> findStep() {
        JsonNode wanted = living(before);
        JsonNode now = living(current);
        if (!hasChange() || (wanted.isMissingNode() && now.isMissingNode())) {
            return Optional.empty();
        }
        if (wanted.isMissingNode()) {
            return Optional.of(
                    findObstacle()
                            .orElseGet(() ->
                                    step(
                                            holdsData(now)
                                                    ? Action.DELETE_WITH_DATA
                                                    : Action.DELETE,
                                            noPatch(),
                                            "")));
        }
        ObjectNode last = DeclaredFields.settable(living(after));
        ObjectNode patch = MergePatch.between(last, DeclaredFields.settable(wanted));
        if (now.isMissingNode()) {
            // A controller has replaced what it owns, and the replacement may have another name.
            boolean replaced =
                    user.isPresent()
                            && isControlled(wanted)
                            && !id.is("secrets")
                            && !id.is("persistentvolumeclaims");
            return replaced
                    ? Optional.empty()
                    : Optional.of(
                            findObstacle()
                                    .orElseGet(() ->
                                            step(
                                                    deleted ? Action.UNDELETE : Action.PATCH,
                                                    patch,
                                                    diff(last, patch))));
        }
        ObjectNode present = DeclaredFields.settable(now);
        ObjectNode needed =
                deleted ? MergePatch.between(present, DeclaredFields.settable(wanted)) : patch;
        return MergePatch.apply(needed, present).equals(present) || (deleted && foreign.isEmpty())
                ? Optional.empty()
                : Optional.of(
                        findObstacle()
                                .orElseGet(
                                        () -> step(Action.PATCH, needed, diff(present, needed))));
    }

    private Optional<RevertPlan.Step> findObstacle() {
        boolean unreadable =
                Stream.of(before, after, current)
                        .anyMatch(entry ->
                                living(entry)
                                        .at("/metadata/annotations")
                                        .has(Undecryptable.ANNOTATION));
        return foreign.map(change ->
                        "%s has changed it since, at revision %s"
                                .formatted(change.author(), change.revision().value()))
                .or(() ->
                        unreadable
                                ? Optional.of("no key decrypts one of its versions")
                                : Optional.empty())
                .map(obstacle -> step(Action.LEAVE, noPatch(), obstacle));
    }

    private RevertPlan.Step step(Action action, ObjectNode patch, String detail) {
        String apiVersion =
                HistoryReader.tree(before.or(() -> current)).path("apiVersion").asString("");
        long planned =
                living(current).isMissingNode() ? 0 : current.orElseThrow().modified().value();
        return new RevertPlan.Step(
                action,
                id.resource().toString(),
                id.namespace(),
                id.name(),
                id.path(apiVersion),
                revision,
                planned,
                patch,
                detail);
    }

    private String diff(ObjectNode object, ObjectNode patch) {
        return ObjectDiff.of(object, MergePatch.apply(patch, object), id.is("secrets"));
    }

    private boolean holdsData(JsonNode object) {
        return HOLD_DATA.contains(id.resource().toString())
                || object.at("/spec/persistentVolumeClaimRetentionPolicy/whenDeleted")
                        .asString("")
                        .equals("Delete");
    }

    private static boolean isControlled(JsonNode object) {
        return object.at("/metadata/ownerReferences")
                .valueStream()
                .anyMatch(owner -> owner.path("controller").asBoolean(false));
    }

    /** An object that is being deleted counts as missing. */
    private static JsonNode living(Optional<KeyValue> entry) {
        JsonNode object = HistoryReader.tree(entry);
        return object.path("metadata").has("deletionTimestamp")
                ? MissingNode.getInstance()
                : object;
    }

    private static ObjectNode noPatch() {
        return JsonNodeFactory.instance.objectNode();
    }
}
