package io.trireme.apiserver.registry.custom;

import io.trireme.api.definition.CustomDefinition;
import io.trireme.api.definition.DefinitionStatus;
import io.trireme.apiserver.registry.cache.CachedObject;
import io.trireme.apiserver.registry.object.Clock;
import io.trireme.apiserver.registry.object.ObjectMeta;
import io.trireme.apiserver.registry.object.Resource;
import io.trireme.apiserver.registry.object.ServedResources;
import io.trireme.apiserver.registry.object.StoredObject;
import io.trireme.apiserver.registry.read.Listing;
import io.trireme.apiserver.registry.write.DeleteOptions;
import io.trireme.apiserver.registry.write.Deletion;
import io.trireme.apiserver.registry.write.WriteContext;
import io.trireme.common.loop.Work;

import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Deletes the objects of CustomResourceDefinitions that are being deleted, and lets a definition go
 * when nothing is left of it. Definitions take turns, so that a large one holds up no other; in a
 * round each object is tried once, and one that cannot be deleted is left to the next round.
 */
public final class DefinitionCleanup implements Work {
    /** How many objects of a definition go before the next one has its turn. */
    private static final int TURN_OBJECTS_MAX = 1000;

    private static final int DELETES_AT_ONCE_MAX = 32;

    private final StoredDefinitions definitions;
    private final ServedResources served;
    private final Listing listing;
    private final Deletion deletion;
    private final Clock clock;

    public DefinitionCleanup(
            StoredDefinitions definitions,
            ServedResources served,
            Listing listing,
            Deletion deletion,
            Clock clock) {
        this.definitions = definitions;
        this.served = served;
        this.listing = listing;
        this.deletion = deletion;
        this.clock = clock;
    }

    /**
     * @throws RuntimeException the first failure, after all else has been done
     */
    @Override
    public void run() throws InterruptedException {
        var factory = Thread.ofVirtual().name("definition-cleanup-", 0).factory();
        try (var threads = Executors.newFixedThreadPool(DELETES_AT_ONCE_MAX, factory)) {
            var round = new Round(threads);
            boolean more = true;
            while (more) {
                more = round.turns();
            }
            if (round.failure.isPresent()) {
                throw round.failure.get();
            }
        }
    }

    private static boolean awaitsCleanup(ObjectNode crd) {
        return ObjectMeta.deleting(crd)
                && ObjectMeta.finalizers(crd).contains(CustomDefinition.CLEANUP_FINALIZER);
    }

    /**
     * Empty for one that has no objects: it was never established, or names a built-in resource.
     */
    private Optional<Resource> resource(ObjectNode crd) {
        var definition = CustomDefinition.of(crd);
        return definition.established()
                ? served.findCustomStored(definition.groupResource())
                : Optional.empty();
    }

    private Void delete(Resource resource, CachedObject object) throws InterruptedException {
        var listed = StoredObject.of(object);
        if (ObjectMeta.deleting(listed.tree())) {
            // It waits for its finalizers.
            return null;
        }
        var context = WriteContext.ofServer(resource, object.namespace(), object.name(), "");
        deletion.deleteOfCollection(context, DeleteOptions.NONE, listed);
        return null;
    }

    /** What is left to do in a round; owned by the chore's thread. */
    private final class Round {
        private final ExecutorService threads;

        /** Objects that have not been tried, by the uid of their definition. */
        private final Map<String, Iterator<CachedObject>> untried = new HashMap<>();

        private Optional<RuntimeException> failure = Optional.empty();

        Round(ExecutorService threads) {
            this.threads = threads;
        }

        /** One for each definition; whether any needs another. */
        boolean turns() throws InterruptedException {
            boolean more = false;
            for (var crd : definitions.kept()) {
                if (awaitsCleanup(crd)) {
                    more |= turn(crd);
                }
            }
            return more;
        }

        private boolean turn(ObjectNode crd) throws InterruptedException {
            try {
                var told =
                        definitions.change(
                                crd,
                                "status",
                                copy -> DefinitionStatus.deletingObjects(copy, clock.seconds()));
                var resource = resource(crd);
                if (resource.isPresent() && !emptied(ObjectMeta.uid(crd), resource.get())) {
                    return untried.get(ObjectMeta.uid(crd)).hasNext();
                }
                definitions.change(told, "", DefinitionCleanup::dropFinalizer);
            } catch (RuntimeException e) {
                note(e);
            }
            return false;
        }

        /** Deletes the next objects; whether there are none any more. */
        private boolean emptied(String uid, Resource resource) throws InterruptedException {
            var cache = resource.cache();
            var objects = untried.computeIfAbsent(uid, _ -> cache.snapshot().objects().iterator());
            var deletes = new ArrayList<Callable<Void>>();
            while (objects.hasNext() && deletes.size() < TURN_OBJECTS_MAX) {
                var object = objects.next();
                deletes.add(() -> delete(resource, object));
            }
            run(deletes);
            listing.awaitPresent();
            return cache.snapshot().objects().isEmpty();
        }

        private void run(List<Callable<Void>> deletes) throws InterruptedException {
            for (var delete : threads.invokeAll(deletes)) {
                try {
                    delete.get();
                } catch (ExecutionException e) {
                    if (!(e.getCause() instanceof RuntimeException cause)) {
                        throw new IllegalStateException(
                                "a delete failed unexpectedly", e.getCause());
                    }
                    note(cause);
                }
            }
        }

        private void note(RuntimeException e) {
            failure = failure.or(() -> Optional.of(e));
        }
    }

    private static void dropFinalizer(ObjectNode crd) {
        var finalizers = new ArrayList<>(ObjectMeta.finalizers(crd));
        finalizers.removeAll(Collections.singleton(CustomDefinition.CLEANUP_FINALIZER));
        ObjectMeta.setFinalizers(crd, finalizers);
    }
}
