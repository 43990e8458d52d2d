package io.trireme.apiserver.registry.write;

import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.registry.cache.BodyInStore;
import io.trireme.apiserver.registry.cache.ObjectBody;
import io.trireme.apiserver.registry.object.Failures;
import io.trireme.apiserver.registry.object.ObjectStorage;
import io.trireme.apiserver.registry.object.StoredObject;

import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Plans what is to be written of an object by what the cache shows of it, which spares the read
 * that every write would else wait for, and writes under the condition that the object is still the
 * one that was looked at; a lost race begins anew from the store. What leads to no write, such as a
 * refusal, proves nothing of an object that may have changed: it holds when the store has shown the
 * same version.
 */
final class WriteAttempts {
    private static final int ATTEMPTS_MAX = 100;

    /** A change of a larger object in the store reserves memory first. */
    private static final int UNRESERVED_BYTES_MAX = 64 << 10;

    /** The copies and trees of an object that a change holds, here and in the store. */
    private static final int COPIES = 8;

    private final ObjectStorage storage;

    WriteAttempts(ObjectStorage storage) {
        this.storage = storage;
    }

    /** What a look at an object comes to. */
    sealed interface Step<T> {
        /** Nothing is to be written. */
        record Answer<T>(T result) implements Step<T> {}

        /** It may not be done. */
        record Refusal<T>(ApiStatusException why) implements Step<T> {}

        /** Gives nothing if the object is no longer the one that was looked at. */
        record Write<T>(Supplier<Optional<T>> commit) implements Step<T> {}

        /** The same step with a changed result. */
        default Step<T> map(UnaryOperator<T> change) {
            return switch (this) {
                case Answer<T>(var result) -> new Answer<>(change.apply(result));
                case Refusal<T> refusal -> refusal;
                case Write<T>(var commit) -> new Write<>(() -> commit.get().map(change));
            };
        }
    }

    /** Made anew for each look; what it throws is a refusal. */
    @FunctionalInterface
    interface Plan<T> {
        Step<T> of(StoredObject look) throws InterruptedException;
    }

    /**
     * Writes what is planned for the object that a context names.
     *
     * @return empty if there is no such object
     * @throws ApiStatusException what a plan refused, or a conflict after too many lost races
     */
    <T> Optional<T> run(WriteContext context, Plan<T> plan) throws InterruptedException {
        var cached =
                context.resource()
                        .cache()
                        .find(context.resource().path(context.namespace(), context.name()))
                        .map(StoredObject::of);
        return run(context, cached, plan);
    }

    /**
     * As above.
     *
     * @param known the object as it was seen last; empty to ask the store at once
     */
    <T> Optional<T> run(WriteContext context, Optional<StoredObject> known, Plan<T> plan)
            throws InterruptedException {
        int size =
                known.map(StoredObject::body)
                        .filter(BodyInStore.class::isInstance)
                        .map(ObjectBody::sizeBytes)
                        .orElse(0);
        if (size <= UNRESERVED_BYTES_MAX) {
            return attempt(context, known, plan);
        }
        try (var _ = context.resource().cache().memory().changes().reserve((long) COPIES * size)) {
            return attempt(context, known, plan);
        }
    }

    private <T> Optional<T> attempt(
            WriteContext context, Optional<StoredObject> known, Plan<T> plan)
            throws InterruptedException {
        var resource = context.resource();
        var key = resource.key(context.namespace(), context.name());
        var loaded = known.flatMap(StoredObject::findLoaded);
        boolean fresh = loaded.isEmpty();
        var seen = fresh ? storage.read(key) : loaded;
        for (int attempt = 0; seen.isPresent() && attempt < ATTEMPTS_MAX; attempt++) {
            var look = seen.get();
            var step = step(plan, look);
            if (step instanceof Step.Write<T>(var commit)) {
                var written = commit.get();
                if (written.isPresent()) {
                    return written;
                }
                fresh = false;
            }
            if (!fresh) {
                seen = storage.read(key);
                fresh = true;
            }
            // The store refuses a write on an old object; all else it may lead to proves nothing.
            if (seen.map(StoredObject::revision).equals(Optional.of(look.revision()))) {
                switch (step) {
                    case Step.Answer<T>(var answer) -> {
                        return Optional.of(answer);
                    }
                    case Step.Refusal<T>(var refusal) -> throw refusal;
                    case Step.Write<T> _ -> {
                        // Something else that it needs was taken: it is made anew.
                    }
                }
            }
        }
        if (seen.isEmpty()) {
            return Optional.empty();
        }
        throw Failures.conflict(resource.name(), context.name(), Failures.MODIFIED);
    }

    private static <T> Step<T> step(Plan<T> plan, StoredObject look) throws InterruptedException {
        try {
            return plan.of(look);
        } catch (ApiStatusException e) {
            return new Step.Refusal<>(e);
        }
    }
}
