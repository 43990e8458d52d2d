package io.trireme.deploy.life;

import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.plan.StepTypes;
import io.trireme.deploy.life.runtime.SimulatedProcess;
import io.trireme.store.AnswerSpace;
import io.trireme.store.CompactionOutcome;
import io.trireme.store.Operation;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.StoreException;
import io.trireme.store.Transaction;
import io.trireme.store.TransactionOutcome;
import io.trireme.store.memory.ForwardingStore;

import java.util.List;
import java.util.function.Supplier;

/**
 * The faults between a server and its store: a full quota, a crash after a write, and a write of
 * unknown outcome.
 */
final class StoreFaults implements Feature {
    static final String BEFORE = "propose ";
    static final String AFTER = "commit ";

    private final World world;
    private boolean full;

    StoreFaults(World world) {
        this.world = world;
    }

    @Override
    public List<Step> steps() {
        return List.of(new SimpleStep(StepTypes.QUOTA_FULL, this::fill));
    }

    private void fill(StepContext context) throws InterruptedException {
        full = true;
        context.begin();
        context.hold();
        full = false;
    }

    Store around(Store member, SimulatedProcess process) {
        return new ForwardingStore(member) {
            @Override
            public TransactionOutcome commit(Transaction transaction, AnswerSpace space) {
                if (full && transaction.mayPut()) {
                    throw new StoreException.NoSpace();
                }
                return transaction.readsOnly()
                        ? super.commit(transaction, space)
                        : write(
                                process,
                                describe(transaction),
                                () -> super.commit(transaction, space));
            }

            @Override
            public TransactionOutcome commitOverQuota(Transaction transaction) {
                return write(
                        process, describe(transaction), () -> super.commitOverQuota(transaction));
            }

            @Override
            public CompactionOutcome compact(Revision floor) {
                return write(process, "a compaction", () -> super.compact(floor));
            }
        };
    }

    private <T> T write(SimulatedProcess process, String what, Supplier<T> write) {
        process.requireAlive();
        process.wrote(BEFORE + what);
        T outcome = write.get();
        world.scheduler().trace(process.name() + " commits " + what);
        process.wrote(AFTER + what);
        return outcome;
    }

    private static String describe(Transaction transaction) {
        return transaction.then().stream()
                .findFirst()
                .map(first ->
                        switch (first) {
                            case Operation.Put put -> put.key().toUtf8();
                            case Operation.Nested(var inner) -> describe(inner);
                            case Operation.Delete _, Operation.Get _ -> "a deletion";
                        })
                .orElse("nothing");
    }
}
