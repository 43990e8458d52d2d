package io.trireme.apiserver.registry.write;

import io.trireme.api.codec.Json;
import io.trireme.api.kinds.KindRules;
import io.trireme.api.status.ApiStatusException;
import io.trireme.api.status.Verdict;
import io.trireme.apiserver.registry.admission.AdmissionChain;
import io.trireme.apiserver.registry.admission.AdmissionRequest;
import io.trireme.apiserver.registry.admission.AdmissionRequest.Operation;
import io.trireme.apiserver.registry.object.Attached;
import io.trireme.apiserver.registry.object.Failures;
import io.trireme.apiserver.registry.object.ObjectMeta;
import io.trireme.apiserver.registry.object.ObjectStorage;
import io.trireme.apiserver.registry.object.Resource;
import io.trireme.apiserver.registry.object.StoredObject;
import io.trireme.apiserver.registry.object.Trees;
import io.trireme.apiserver.registry.object.Undecryptable;
import io.trireme.apiserver.registry.write.WriteAttempts.Step;

import tools.jackson.databind.node.ObjectNode;

import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/**
 * Changes stored objects: looks, applies a change, and writes if the object is still the one that
 * was looked at ({@link WriteAttempts}).
 */
public final class Updating {
    private final ObjectStorage storage;
    private final WriteAttempts attempts;
    private final AdmissionChain admission;
    private final Ownership ownership;
    private final WriteGuard guard;
    private final Quotas quotas;
    private final HeartbeatBatching heartbeats;

    public Updating(
            ObjectStorage storage,
            AdmissionChain admission,
            Ownership ownership,
            WriteGuard guard,
            Quotas quotas,
            InstantSource clock) {
        this.storage = storage;
        this.attempts = new WriteAttempts(storage);
        this.admission = admission;
        this.ownership = ownership;
        this.guard = guard;
        this.quotas = quotas;
        this.heartbeats = new HeartbeatBatching(clock);
    }

    /** What a write makes of an object; made anew for each attempt. */
    @FunctionalInterface
    public interface Change {
        /**
         * @param live the present object in its served form; not to be changed
         */
        Changed apply(ObjectNode live) throws InterruptedException;
    }

    /**
     * @param owned whether managedFields are set already, as apply does
     */
    public record Changed(ObjectNode object, boolean owned) {}

    /** Which rules a write follows. */
    public enum Kind {
        MAIN,
        STATUS,
        /** A part of the object with rules of its own, which the subresource names. */
        PART,
        /** A change that the server makes itself: no rule of the kind applies. */
        INTERNAL
    }

    /**
     * What a write left.
     *
     * @param unconverted whether it went ahead although the conversion webhook failed
     */
    public record Updated(StoredObject object, boolean deleted, boolean unconverted) {
        Updated(StoredObject object, boolean deleted) {
            this(object, deleted, false);
        }
    }

    /**
     * @throws ApiStatusException not found, among others
     */
    public Updated update(WriteContext context, Kind kind, Change change)
            throws InterruptedException {
        return find(context, kind, change)
                .orElseThrow(() -> Failures.notFound(context.resource().name(), context.name()));
    }

    /** As {@link #update}, but an object that is not there is the caller's affair. */
    public Optional<Updated> find(WriteContext context, Kind kind, Change change)
            throws InterruptedException {
        return attempts.run(context, look -> plan(context, kind, change, look));
    }

    /**
     * Runs mutating admission on an object that is never stored, such as a Binding.
     *
     * @return whether a policy or webhook changed it
     */
    public boolean admit(AdmissionRequest part) throws InterruptedException {
        return admission.admit(part);
    }

    /** Runs validating admission on it, after {@link #admit} and the caller's own checks. */
    public void validate(AdmissionRequest part) throws InterruptedException {
        admission.judge(part);
    }

    private Step<Updated> plan(WriteContext context, Kind kind, Change change, StoredObject live)
            throws InterruptedException {
        Undecryptable.reject(live.json());
        try {
            return planConverted(context, kind, change, live);
        } catch (ApiStatusException e) {
            // The end of the request's own time is no failure of the webhook.
            if (kind != Kind.MAIN
                    || !Failures.isConversion(e)
                    || Thread.currentThread().isInterrupted()) {
                throw e;
            }
            var released =
                    UnconvertedRelease.plan(context, change, live, admission).orElseThrow(() -> e);
            return write(context, live, live.tree(), released, released)
                    .map(updated -> new Updated(updated.object(), updated.deleted(), true));
        }
    }

    private Step<Updated> planConverted(
            WriteContext context, Kind kind, Change change, StoredObject live)
            throws InterruptedException {
        var resource = context.resource();
        var before = resource.view().served(live.tree());
        var changed = change.apply(before);
        var object = changed.object();
        OwnerReferences.dropRepeated(object, context.warnings());
        Preconditions.requireIdentity(context, object);
        guard.check(context, object, Optional.of(before));
        if (kind != Kind.INTERNAL) {
            Preconditions.requireVersion(context, object, live.revision());
        }
        keepSystemFields(object, before);
        var after = finish(context, kind, changed, before);
        return write(context, live, before, after, resource.view().stored(after));
    }

    /**
     * @param stored {@code after} in its stored form
     */
    private Step<Updated> write(
            WriteContext context,
            StoredObject live,
            ObjectNode before,
            ObjectNode after,
            ObjectNode stored)
            throws InterruptedException {
        var resource = context.resource();
        if (mayVanish(resource, before, after)) {
            return deletion(context, live, before, stored);
        }
        if (Trees.sameButTimes(stored, resource.view().storedBefore(live.tree(), before))) {
            return new Step.Answer<>(new Updated(live, false));
        }
        Json.requireShortNames(before, stored);
        var charge = quotas.charge(context, after, Optional.of(before), false);
        var attached =
                resource.effects()
                        .of(Optional.of(before), Optional.of(stored), context.dryRun())
                        .and(charge);
        if (context.dryRun()) {
            return new Step.Answer<>(new Updated(StoredObject.of(stored, live.revision()), false));
        }
        byte[] whole = Trees.stored(stored);
        byte[] json =
                Ownership.dropIfTooLarge(context, stored, whole.length)
                        ? Trees.stored(stored)
                        : whole;
        HeapQuota.admitUpdate(context, live, json);
        heartbeats.await(context);
        return new Step.Write<>(() -> put(context, live, json, attached));
    }

    private Optional<Updated> put(
            WriteContext context, StoredObject live, byte[] json, Attached attached) {
        var key = context.resource().key(context.namespace(), context.name());
        return switch (storage.put(
                key,
                live.revision(),
                json,
                attached.by(context.findAuthor()),
                context.fence(),
                () -> OverQuotaWrites.allowsUpdate(context, live, json))) {
            case ObjectStorage.Outcome.Committed(var revision) ->
                    Optional.of(new Updated(StoredObject.of(json, revision), false));
            case ObjectStorage.Outcome.Raced _, ObjectStorage.Outcome.Taken _ -> Optional.empty();
        };
    }

    private ObjectNode finish(WriteContext context, Kind kind, Changed changed, ObjectNode before)
            throws InterruptedException {
        var resource = context.resource();
        var tracked = prepare(context, kind, changed, before);
        var request =
                context.admission(Operation.UPDATE, Optional.of(tracked), Optional.of(before));
        // Built-in plugins restore parts of a pod's spec, which decides on the next generation.
        if (admission.admit(request) || request.updates("", "pods")) {
            OwnerReferences.dropRepeated(tracked, context.warnings());
            guard.check(context, tracked, Optional.of(before));
            Preconditions.requireIdentity(context, tracked);
            keepSystemFields(tracked, before);
            putBack(context, kind, tracked, before);
        }
        var rules = resource.rules();
        var verdict =
                switch (kind) {
                    case MAIN -> rules.judgeUpdate(tracked, before);
                    case STATUS -> rules.judgeStatusUpdate(tracked, before);
                    case PART -> Verdict.of(partRules(context).validateUpdate(tracked, before));
                    case INTERNAL -> Verdict.GOOD;
                };
        if (!verdict.errors().isEmpty()) {
            throw Failures.invalid(resource, tracked, context.name(), verdict.errors());
        }
        verdict.warnings().forEach(context.warnings()::add);
        admission.judge(request);
        return tracked;
    }

    /** The object without what the write may not touch, and with its managedFields. */
    private ObjectNode prepare(
            WriteContext context, Kind kind, Changed changed, ObjectNode before) {
        if (kind == Kind.PART && !partRules(context).ownsWhatIsPutBack()) {
            putBack(context, kind, changed.object(), before);
            return tracked(context, changed, before);
        }
        // As in Kubernetes, owners follow what was sent, not what the kind's rules make of it.
        var tracked = tracked(context, changed, before);
        putBack(context, kind, tracked, before);
        return tracked;
    }

    private static void putBack(
            WriteContext context, Kind kind, ObjectNode object, ObjectNode before) {
        var rules = context.resource().rules();
        switch (kind) {
            case MAIN -> rules.prepareForUpdate(object, before);
            case STATUS -> rules.prepareForStatusUpdate(object, before);
            case PART -> partRules(context).prepareForUpdate(object, before);
            case INTERNAL -> {}
        }
    }

    private ObjectNode tracked(WriteContext context, Changed changed, ObjectNode before) {
        return changed.owned()
                ? changed.object()
                : ownership.updated(context, before, changed.object());
    }

    private static KindRules partRules(WriteContext context) {
        return context.resource().rules().subresource(context.subresource()).orElseThrow();
    }

    /** An object that is being deleted goes with its last finalizer. */
    private static boolean mayVanish(Resource resource, ObjectNode before, ObjectNode after) {
        if (!ObjectMeta.deleting(after) || !ObjectMeta.finalizers(after).isEmpty()) {
            return false;
        }
        if (resource.is("", "namespaces")) {
            return after.path("spec").path("finalizers").isEmpty();
        }
        boolean graceOver = ObjectMeta.number(after, "deletionGracePeriodSeconds").orElse(0L) == 0;
        return graceOver && !ObjectMeta.finalizers(before).isEmpty();
    }

    private Step<Updated> deletion(
            WriteContext context, StoredObject live, ObjectNode before, ObjectNode after) {
        var shown = new Updated(StoredObject.of(after, live.revision()), true);
        if (context.dryRun()) {
            return new Step.Answer<>(shown);
        }
        var resource = context.resource();
        var key = resource.key(context.namespace(), context.name());
        var attached = resource.effects().of(Optional.of(before), Optional.empty(), false);
        return new Step.Write<>(() ->
                storage.delete(
                                        key,
                                        live.revision(),
                                        attached.by(context.findAuthor()),
                                        context.fence())
                                instanceof ObjectStorage.Outcome.Committed
                        ? Optional.of(shown)
                        : Optional.empty());
    }

    /** What a client left out and may not change. */
    private static void keepSystemFields(ObjectNode object, ObjectNode before) {
        if (ObjectMeta.deleting(before)) {
            ObjectMeta.copy(before, object, "deletionTimestamp");
        }
        for (String field : List.of("uid", "deletionGracePeriodSeconds")) {
            if (!ObjectMeta.has(object, field)) {
                ObjectMeta.copy(before, object, field);
            }
        }
        ObjectMeta.copy(before, object, "creationTimestamp");
        ObjectMeta.copy(before, object, "generation");
        ObjectMeta.of(object).remove("selfLink");
        ObjectMeta.copy(before, object, "resourceVersion");
    }
}
