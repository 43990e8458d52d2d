package io.trireme.apiserver.registry;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.store.AnswerSpace;
import io.trireme.store.CompactionOutcome;
import io.trireme.store.Consistency;
import io.trireme.store.KeyRange;
import io.trireme.store.LeadershipOutcome;
import io.trireme.store.Operation;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.StoreException;
import io.trireme.store.Transaction;
import io.trireme.store.TransactionOutcome;
import io.trireme.store.Watch;
import io.trireme.store.memory.ForwardingStore;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A store that can lose its quorum: then it does only what {@link Store} promises without one. Its
 * watches can be broken, after which a new one brings nothing, or throws.
 */
final class QuorumStore extends ForwardingStore {
    private final List<Watch> watches = new CopyOnWriteArrayList<>();
    private final CountDownLatch stalled = new CountDownLatch(1);
    private volatile boolean lost;
    private volatile Optional<Function<Revision, Watch>> replacement = Optional.empty();
    private final AtomicReference<Runnable> beforeRemoval = new AtomicReference<>(() -> {});
    private volatile Optional<String> keptName = Optional.empty();

    QuorumStore(Store store) {
        super(store);
    }

    void lose() {
        lost = true;
    }

    void regain() {
        lost = false;
    }

    /**
     * Runs an action before the next transaction that removes an object, in its stead if it throws.
     */
    void beforeNextRemoval(Runnable action) {
        beforeRemoval.set(action);
    }

    /** From now on removals of objects of this name fail. */
    void refuseRemovalOf(String name) {
        keptName = Optional.of(name);
    }

    private void requireQuorum() {
        if (lost) {
            throw new StoreException.Unavailable("no leader is known");
        }
    }

    @Override
    public RangeOutcome range(RangeRequest request, AnswerSpace space) {
        if (request.consistency() == Consistency.LINEARIZABLE) {
            requireQuorum();
        }
        return super.range(request, space);
    }

    @Override
    public TransactionOutcome commit(Transaction transaction, AnswerSpace space) {
        requireQuorum();
        if (transaction.then().getFirst() instanceof Operation.Delete(var range, _)) {
            beforeRemoval.getAndSet(() -> {}).run();
            if (keptName.filter(name -> range.start().toUtf8().endsWith("/" + name)).isPresent()) {
                throw new StoreException.Unavailable("it stays");
            }
        }
        return super.commit(transaction, space);
    }

    @Override
    public Revision currentRevision() {
        requireQuorum();
        return super.currentRevision();
    }

    @Override
    public Watch watch(KeyRange range, Revision from) {
        if (replacement.isPresent()) {
            return replacement.get().apply(from);
        }
        var watch = super.watch(range, from);
        watches.add(watch);
        return watch;
    }

    void breakWatch() {
        breakWatch(StalledWatch::new);
    }

    /** Ends open watches; new ones are made, or refused, by an action. */
    void breakWatch(Supplier<Watch> next) {
        replacement = Optional.of(_ -> next.get());
        watches.forEach(Watch::close);
    }

    /** From now on a watch that begins earlier is over at once; any other brings nothing. */
    void watchOnlyFrom(Revision first) {
        replacement =
                Optional.of(from ->
                        from.isAfter(first) || from.equals(first)
                                ? new StalledWatch()
                                : new StalledWatch() {
                                    @Override
                                    public Signal poll(Duration limit) {
                                        return new Compacted(first);
                                    }
                                });
    }

    void awaitStalledWatch() throws InterruptedException {
        assertTrue(stalled.await(20, TimeUnit.SECONDS));
    }

    /** Is open and brings nothing. */
    private class StalledWatch implements Watch {
        private final CountDownLatch closed = new CountDownLatch(1);

        @Override
        public Signal poll(Duration limit) throws InterruptedException {
            stalled.countDown();
            return closed.await(limit.toMillis(), TimeUnit.MILLISECONDS)
                    ? new Closed()
                    : new Events(List.of(), Revision.ZERO);
        }

        @Override
        public void reportProgressFrom(Revision first) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {
            closed.countDown();
        }
    }

    @Override
    public CompactionOutcome compact(Revision floor) {
        requireQuorum();
        return super.compact(floor);
    }

    @Override
    public LeadershipOutcome moveLeadership(String member) {
        requireQuorum();
        return super.moveLeadership(member);
    }
}
