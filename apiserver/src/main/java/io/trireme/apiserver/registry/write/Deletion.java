package io.trireme.apiserver.registry.write;

import io.trireme.api.GroupResource;
import io.trireme.api.definition.CustomDefinition;
import io.trireme.api.definition.DefinitionStatus;
import io.trireme.api.pod.FencedPods;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.registry.admission.AdmissionChain;
import io.trireme.apiserver.registry.admission.AdmissionRequest.Operation;
import io.trireme.apiserver.registry.cache.CachedObject;
import io.trireme.apiserver.registry.object.Clock;
import io.trireme.apiserver.registry.object.Failures;
import io.trireme.apiserver.registry.object.ObjectMeta;
import io.trireme.apiserver.registry.object.ObjectStorage;
import io.trireme.apiserver.registry.object.Resource;
import io.trireme.apiserver.registry.object.StoredObject;
import io.trireme.apiserver.registry.object.Trees;
import io.trireme.apiserver.registry.object.Undecryptable;
import io.trireme.apiserver.registry.write.WriteAttempts.Step;
import io.trireme.store.Revision;

import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Optional;

/**
 * Deletes objects: at once, or by marking them and waiting for who has something to do first (a
 * finalizer's owner, a pod's node, the namespace controller). What is decided, is decided for the
 * version that is deleted ({@link WriteAttempts}).
 */
public final class Deletion {
    /** Tries to remove an object that others go on writing. */
    private static final int REMOVALS_MAX = 100;

    private static final GroupResource EVENTS = new GroupResource("", "events");

    private final ObjectStorage storage;
    private final WriteAttempts attempts;
    private final AdmissionChain admission;
    private final Clock clock;

    public Deletion(ObjectStorage storage, AdmissionChain admission, Clock clock) {
        this.storage = storage;
        this.attempts = new WriteAttempts(storage);
        this.admission = admission;
        this.clock = clock;
    }

    /**
     * What a delete left.
     *
     * @param object as it is now, or last was
     * @param gone whether the object is no longer there
     */
    public record Deleted(StoredObject object, boolean gone) {}

    public Deleted delete(WriteContext context, DeleteOptions options) throws InterruptedException {
        return attempts.run(context, look -> plan(context, options, context.name(), look))
                .orElseThrow(() -> Failures.notFound(context.resource().name(), context.name()));
    }

    /**
     * As {@link #delete}, of one of a collection: it names no object to policies, and one that
     * somebody else deleted first is deleted all the same.
     *
     * @param listed as the list of the collection showed it
     */
    public void deleteOfCollection(WriteContext context, DeleteOptions options, StoredObject listed)
            throws InterruptedException {
        var _ =
                attempts.run(
                        context, Optional.of(listed), look -> plan(context, options, "", look));
    }

    /**
     * Deletes an object of the server's own, as a cache shows it. One that was written or deleted
     * since is left to who did that.
     */
    public void deleteSeen(Resource resource, CachedObject seen) throws InterruptedException {
        try {
            var _ =
                    delete(
                            WriteContext.ofServer(resource, seen.namespace(), seen.name(), ""),
                            DeleteOptions.NONE.withVersion(seen.revision().toString()));
        } catch (ApiStatusException e) {
            if (e.status().code() != 404 && e.status().code() != 409) {
                throw e;
            }
        }
    }

    /**
     * @param requestedName as policies see it
     */
    private Step<Deleted> plan(
            WriteContext context, DeleteOptions options, String requestedName, StoredObject look)
            throws InterruptedException {
        var resource = context.resource();
        var before = look.tree();
        admit(context.withName(requestedName), options, look, before);
        Preconditions.requireAsked(context, options, look.revision(), before);
        if (Undecryptable.isPlaceholder(look.json())) {
            return removal(context, look, before);
        }
        return switch (resource.name().toString()) {
            case "namespaces" -> namespace(context, options, look, before);
            case "customresourcedefinitions.apiextensions.k8s.io" ->
                    definition(context, look, before);
            case String _ -> object(context, options, look, before);
        };
    }

    private void admit(
            WriteContext context, DeleteOptions options, StoredObject look, ObjectNode stored)
            throws InterruptedException {
        // One that a webhook converts stays as it is stored until somebody asks for it: a webhook
        // that is gone must not keep its objects from being deleted.
        var view = context.resource().view();
        var before = view.remote() || view.identity() ? stored : view.served(look.tree());
        var request =
                context.admission(Operation.DELETE, Optional.empty(), Optional.of(before))
                        .withOptions(options);
        admission.admit(request);
        admission.judge(request);
    }

    private Step<Deleted> object(
            WriteContext context, DeleteOptions options, StoredObject look, ObjectNode before) {
        var resource = context.resource();
        var after = before.deepCopy();
        var grace = resource.rules().gracefulDelete() ? grace(context, after, options) : Grace.NONE;
        if (grace == Grace.PENDING) {
            return new Step.Answer<>(new Deleted(look, false));
        }
        boolean hadFinalizers = !ObjectMeta.finalizers(after).isEmpty();
        // The garbage collector ignores Events, so it would never remove their finalizers.
        boolean changedFinalizers =
                !resource.storage().equals(EVENTS)
                        && CollectionFinalizers.set(
                                after, options, resource.rules().orphansDependents());
        if (grace == Grace.NONE && !hadFinalizers && !changedFinalizers) {
            return removal(context, look, before);
        }
        boolean waits = !ObjectMeta.finalizers(after).isEmpty();
        if (grace == Grace.NONE && waits) {
            markDeleting(after);
        }
        boolean graceLeft =
                grace == Grace.STARTED
                        && ObjectMeta.number(after, "deletionGracePeriodSeconds").orElse(0L) > 0;
        return marking(context, look, before, after, waits || graceLeft);
    }

    /** How far a graceful deletion is. */
    private enum Grace {
        /** The object needs none, or cannot have one. */
        NONE,
        /** Begun or shortened by this delete. */
        STARTED,
        /** Under way; this delete changes nothing. */
        PENDING
    }

    private Grace grace(WriteContext context, ObjectNode object, DeleteOptions options) {
        // Only a DELETE can force a fenced pod. Autoscalers copy the pod's period into an eviction.
        long least = context.subresource().equals("eviction") ? graceMin(object) : 0;
        var asked =
                options.gracePeriodSeconds()
                        .map(seconds -> seconds < 0 ? 1 : Math.max(least, seconds));
        if (ObjectMeta.deleting(object)) {
            var present = ObjectMeta.number(object, "deletionGracePeriodSeconds");
            // A force delete marks with zero, then removes. Where the removal was lost, the mark
            // is all that is left of it, and this delete is the one to finish.
            if (present.orElse(0L) == 0) {
                return Grace.NONE;
            }
            if (asked.isEmpty() || asked.get() >= present.get()) {
                return Grace.PENDING;
            }
            var deadline =
                    Instant.parse(ObjectMeta.text(object, "deletionTimestamp"))
                            .minus(untilDeadline(present.get()))
                            .plus(untilDeadline(asked.get()));
            // A deadline that has passed becomes the present, with the shortest grace period.
            var now = clock.now();
            boolean passed = deadline.isBefore(now);
            ObjectMeta.of(object)
                    .put("deletionTimestamp", Clock.seconds(passed ? now : deadline))
                    .put(
                            "deletionGracePeriodSeconds",
                            passed ? Math.min(asked.get(), 1) : asked.get());
            return Grace.STARTED;
        }
        long period = podGrace(object, asked);
        ObjectMeta.of(object)
                .put("deletionTimestamp", Clock.seconds(clock.now().plus(untilDeadline(period))))
                .put("deletionGracePeriodSeconds", period);
        ObjectMeta.nextGeneration(object);
        return Grace.STARTED;
    }

    /** At most a thousand years: clients cannot parse a deletionTimestamp beyond the year 9999. */
    private static Duration untilDeadline(long graceSeconds) {
        return Duration.ofSeconds(Math.min(graceSeconds, Duration.ofDays(365_000).toSeconds()));
    }

    /** A pod that runs nowhere, or has ended, needs no time to stop. */
    private static long podGrace(ObjectNode pod, Optional<Long> asked) {
        String phase = pod.path("status").path("phase").asString("");
        if (pod.path("spec").path("nodeName").asString("").isEmpty()
                || phase.equals("Failed")
                || phase.equals("Succeeded")) {
            return 0;
        }
        long own = pod.path("spec").path("terminationGracePeriodSeconds").asLong(0);
        return asked.orElse(own < 0 ? 1 : Math.max(graceMin(pod), own));
    }

    /**
     * With a grace period, a fenced pod stays until its node or the fence shows that it has
     * stopped.
     */
    private static long graceMin(ObjectNode pod) {
        var failover = pod.path("metadata").path("annotations").path(FencedPods.ANNOTATION);
        return failover.asString("").equals(FencedPods.FENCED) ? 1 : 0;
    }

    private void markDeleting(ObjectNode object) {
        var meta = ObjectMeta.of(object);
        if (!ObjectMeta.deleting(object)) {
            meta.put("deletionTimestamp", clock.seconds());
            ObjectMeta.nextGeneration(object);
        }
        meta.put("deletionGracePeriodSeconds", 0);
    }

    /** Marks a namespace; its controller empties it and takes its finalizer away. */
    private Step<Deleted> namespace(
            WriteContext context, DeleteOptions options, StoredObject look, ObjectNode before) {
        if (ObjectMeta.deleting(before)) {
            boolean finished =
                    before.path("spec").path("finalizers").isEmpty()
                            && ObjectMeta.finalizers(before).isEmpty();
            return finished
                    ? removal(context, look, before)
                    : new Step.Answer<>(new Deleted(look, false));
        }
        var after = before.deepCopy();
        ObjectMeta.of(after).put("deletionTimestamp", clock.seconds());
        var status =
                after.get("status") instanceof ObjectNode there ? there : after.putObject("status");
        status.put("phase", "Terminating");
        CollectionFinalizers.set(after, options, false);
        return marking(context, look, before, after, true);
    }

    /**
     * Marks a CustomResourceDefinition with a finalizer, which stays until its objects are gone.
     */
    private Step<Deleted> definition(WriteContext context, StoredObject look, ObjectNode before) {
        var after = before.deepCopy();
        var finalizers = new ArrayList<>(ObjectMeta.finalizers(after));
        if (ObjectMeta.deleting(before)) {
            return finalizers.isEmpty()
                    ? removal(context, look, before)
                    : new Step.Answer<>(new Deleted(look, false));
        }
        ObjectMeta.of(after).put("deletionTimestamp", clock.seconds());
        if (!finalizers.contains(CustomDefinition.CLEANUP_FINALIZER)) {
            finalizers.add(CustomDefinition.CLEANUP_FINALIZER);
        }
        ObjectMeta.setFinalizers(after, finalizers);
        DefinitionStatus.terminating(after, clock.seconds());
        return marking(context, look, before, after, true);
    }

    /**
     * Says in the object that it is being deleted.
     *
     * @param stays whether somebody has something to do first; else it is removed at once
     */
    private Step<Deleted> marking(
            WriteContext context,
            StoredObject look,
            ObjectNode before,
            ObjectNode after,
            boolean stays) {
        if (Trees.sameStored(before, after)) {
            return stays
                    ? new Step.Answer<>(new Deleted(look, false))
                    : removal(context, look, before);
        }
        if (context.dryRun()) {
            var shown = StoredObject.of(after, look.revision());
            return new Step.Answer<>(new Deleted(shown, !stays));
        }
        return new Step.Write<>(() -> {
            var marked = mark(context, look, before, after);
            return stays
                    ? marked.map(object -> new Deleted(object, false))
                    : marked.flatMap(object -> removeMarked(context, object));
        });
    }

    private Step<Deleted> removal(WriteContext context, StoredObject look, ObjectNode object) {
        return context.dryRun()
                ? new Step.Answer<>(new Deleted(look, true))
                : new Step.Write<>(() -> remove(context, look, object));
    }

    /** Works in a full store too. Empty: another write came between. */
    private Optional<StoredObject> mark(
            WriteContext context, StoredObject look, ObjectNode before, ObjectNode after) {
        byte[] json = Trees.stored(after);
        var key = context.resource().key(context.namespace(), context.name());
        var attached =
                context.resource().effects().of(Optional.of(before), Optional.of(after), false);
        return storage.put(
                                key,
                                look.revision(),
                                json,
                                attached.by(context.findAuthor()),
                                context.fence(),
                                () -> true)
                        instanceof ObjectStorage.Outcome.Committed(Revision revision)
                ? Optional.of(StoredObject.of(json, revision))
                : Optional.empty();
    }

    /**
     * Removes what this delete has marked, and nothing that bears its name later. Who saw the mark
     * may write the object once more or remove it first, as a node does both.
     */
    private Optional<Deleted> removeMarked(WriteContext context, StoredObject marked) {
        var last = marked;
        for (int attempt = 0; attempt < REMOVALS_MAX; attempt++) {
            var tree = last.tree();
            var removed = remove(context, last, tree);
            if (removed.isPresent()) {
                return removed;
            }
            var live = present(context, ObjectMeta.text(tree, "uid"));
            if (live.isEmpty()) {
                return Optional.of(new Deleted(last, true));
            }
            last = live.get();
        }
        return Optional.empty();
    }

    private Optional<StoredObject> present(WriteContext context, String uid) {
        return storage.read(context.resource().key(context.namespace(), context.name()))
                .filter(live -> ObjectMeta.text(live.tree(), "uid").equals(uid));
    }

    /** Empty: another write came between. */
    private Optional<Deleted> remove(WriteContext context, StoredObject stored, ObjectNode object) {
        var resource = context.resource();
        var key = resource.key(context.namespace(), context.name());
        var attached = resource.effects().of(Optional.of(object), Optional.empty(), false);
        return storage.delete(
                                key,
                                stored.revision(),
                                attached.by(context.findAuthor()),
                                context.fence())
                        instanceof ObjectStorage.Outcome.Committed
                ? Optional.of(new Deleted(stored, true))
                : Optional.empty();
    }
}
