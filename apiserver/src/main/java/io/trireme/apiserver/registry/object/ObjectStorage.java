package io.trireme.apiserver.registry.object;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.registry.cache.StorePages;
import io.trireme.store.Bytes;
import io.trireme.store.ClusterVersion;
import io.trireme.store.Compare;
import io.trireme.store.KeyRange;
import io.trireme.store.LeaseId;
import io.trireme.store.Operation;
import io.trireme.store.PutOptions;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.StoreException;
import io.trireme.store.Transaction;
import io.trireme.store.TransactionOutcome;
import io.trireme.store.TransactionOutcome.OperationResult;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Reads and conditional writes of single objects. */
public final class ObjectStorage {
    private static final Logger log = LoggerFactory.getLogger(ObjectStorage.class);

    /** The largest object, as with etcd. */
    public static final int OBJECT_BYTES_MAX = 3 << 19;

    /** Room above the limit for what deletion adds: its timestamp, finalizers, a last status. */
    private static final int TERMINATING_EXTRA_BYTES = 128 << 10;

    private final Store store;
    private final Runnable fenceRefused;

    public ObjectStorage(Store store, Runnable fenceRefused) {
        this.store = store;
        this.fenceRefused = fenceRefused;
    }

    /** Linearizable. */
    public Optional<StoredObject> read(Bytes key) {
        var found = read(KeyRange.single(key));
        return found.isEmpty() ? Optional.empty() : Optional.of(found.getFirst());
    }

    /** All of a range that holds few; linearizable. */
    public List<StoredObject> read(KeyRange range) {
        var objects = new ArrayList<StoredObject>();
        StorePages.forEach(store, range, entry -> objects.add(StoredObject.of(entry)));
        return objects;
    }

    /** What a write did. */
    public sealed interface Outcome {
        record Committed(Revision revision) implements Outcome {}

        /** The object is no longer at the revision that the write was made from. */
        record Raced() implements Outcome {}

        /** Something else that the write needed is gone: a free address or port, its lease. */
        record Taken() implements Outcome {}
    }

    /**
     * Creates (expected zero) or replaces an object.
     *
     * @param overQuota whether the write may go ahead in a full store, or take a terminating object
     *     above the size limit; asked only then
     */
    public Outcome put(
            Bytes key,
            Revision expected,
            byte[] json,
            Attached attached,
            Optional<Fence> f,
            BooleanSupplier overQuota) {
        if (json.length > OBJECT_BYTES_MAX
                && !(fitsAsTerminating(json) && overQuota.getAsBoolean())) {
            throw Failures.tooLarge(OBJECT_BYTES_MAX);
        }
        var lease = attached.life().map(SharedLease::next).orElse(LeaseId.NONE);
        var put = new Operation.Put(key, Bytes.wrap(json), PutOptions.leased(lease));
        var outcome = commit(key, expected, put, attached, f, overQuota);
        if (outcome instanceof Outcome.Taken) {
            // The next attempt gets another, in case this one was revoked.
            attached.life().ifPresent(life -> life.lost(lease));
        }
        return outcome;
    }

    private static boolean fitsAsTerminating(byte[] json) {
        return json.length <= OBJECT_BYTES_MAX + TERMINATING_EXTRA_BYTES
                && ObjectMeta.deleting(StoredObject.of(json, Revision.ZERO).tree());
    }

    public Outcome delete(Bytes key, Revision expected, Attached attached, Optional<Fence> fence) {
        var delete = new Operation.Delete(KeyRange.single(key));
        try {
            return commit(key, expected, delete, attached, fence, () -> false);
        } catch (StoreException.NoSpace _) {
            // A full store takes a deletion, but not the put of its author.
            return commit(key, expected, delete, attached.by(Optional.empty()), fence, () -> true);
        }
    }

    private Outcome commit(
            Bytes key,
            Revision expected,
            Operation main,
            Attached attached,
            Optional<Fence> fence,
            BooleanSupplier overQuota) {
        var compares = new ArrayList<Compare>();
        compares.add(new Compare.ModRevision(key, expected));
        fence.ifPresent(f -> compares.add(f.compare()));
        compares.addAll(attached.compares());
        var then = new ArrayList<Operation>();
        then.add(main);
        then.addAll(attached.operations());
        attached.author()
                .filter(_ -> store.clusterVersion().isAtLeast(ClusterVersion.AUTHORS))
                .ifPresent(author -> then.add(new Operation.Put(Author.KEY, author.encode())));
        var otherwise = new ArrayList<Operation>();
        otherwise.add(new Operation.Get(KeyRange.single(key), 1));
        fence.ifPresent(f -> otherwise.add(new Operation.Get(KeyRange.single(f.key()), 1)));
        var outcome = commit(new Transaction(compares, then, otherwise), overQuota);
        if (outcome.refusal().isPresent()) {
            return new Outcome.Taken();
        }
        if (outcome.succeeded()) {
            fence.ifPresent(f -> tell(f, key, outcome.revision()));
            return new Outcome.Committed(outcome.revision());
        }
        if (fence.isPresent()
                && !revisionOf(outcome.results().get(1)).equals(fence.get().token())) {
            throw refuse(fence.get());
        }
        return revisionOf(outcome.results().getFirst()).equals(expected)
                ? new Outcome.Taken()
                : new Outcome.Raced();
    }

    private TransactionOutcome commit(Transaction transaction, BooleanSupplier overQuota) {
        try {
            return store.commit(transaction);
        } catch (StoreException.NoSpace e) {
            if (!overQuota.getAsBoolean()) {
                throw e;
            }
            return store.commitOverQuota(transaction);
        }
    }

    /** Which leader made which revision is known nowhere else. */
    private static void tell(Fence fence, Bytes key, Revision revision) {
        log.atDebug()
                .addKeyValue("lease", () -> fence.namespace() + "/" + fence.lease())
                .addKeyValue("token", fence.token())
                .addKeyValue("revision", revision)
                .addKeyValue("key", key::toUtf8)
                .log("a leader wrote");
    }

    private ApiStatusException refuse(Fence fence) {
        fenceRefused.run();
        return new ApiStatusException(
                new ApiStatus(
                        409,
                        "Conflict",
                        "the token "
                                + fence.token()
                                + " of lease "
                                + fence.namespace()
                                + "/"
                                + fence.lease()
                                + " is stale: another leader has taken over",
                        Optional.of(
                                new ApiStatus.Details(
                                        fence.lease(),
                                        "coordination.k8s.io",
                                        "leases",
                                        "",
                                        List.of(),
                                        0))));
    }

    private static Revision revisionOf(OperationResult result) {
        if (result instanceof OperationResult.Got got && !got.entries().isEmpty()) {
            return got.entries().getFirst().modified();
        }
        return Revision.ZERO;
    }
}
