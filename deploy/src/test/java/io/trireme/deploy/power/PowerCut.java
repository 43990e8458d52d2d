package io.trireme.deploy.power;

import io.trireme.store.Bytes;
import io.trireme.store.Store;
import io.trireme.store.StoreException;
import io.trireme.store.Transaction;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * One power cut under load. The seed picks the members, the disk operation on the first of them at
 * which all lose power, and the unsynced changes that survive.
 */
final class PowerCut {
    private static final int WRITERS = 3;
    private static final Duration WRITE_PAUSE = Duration.ofMillis(5);

    private final Rack rack;
    private final Ledger ledger;
    private final Moment moment;
    private final SplittableRandom random;
    private volatile String lastOperation;

    PowerCut(Rack rack, Ledger ledger, Moment moment, long seed) {
        this.rack = rack;
        this.ledger = ledger;
        this.moment = moment;
        this.random = new SplittableRandom(seed);
    }

    /** Leaves the members that lost power stopped, and describes the cut. */
    String run() throws IOException {
        List<String> victims = pickVictims();
        String first = victims.getFirst();
        prepare(first);
        CompletableFuture<Void> cut = arm(first);
        var allCut = cut.thenRun(() -> victims.forEach(id -> rack.disk(id).cut()));
        try (var load = Executors.newScheduledThreadPool(WRITERS + 1)) {
            try {
                rack.startUntil(cut);
                startLoad(load, first);
                Rack.eventually("a cut during " + moment).until(allCut::isDone);
            } finally {
                load.shutdownNow();
            }
            rack.stop(victims);
        }
        for (String id : victims) {
            rack.disk(id).restore(random.nextLong());
        }
        return "%s on %s of %d, before %s"
                .formatted(moment, victims, rack.ids().size(), lastOperation);
    }

    private List<String> pickVictims() {
        var order = new ArrayList<>(rack.ids());
        Collections.shuffle(order, random);
        if (moment == Moment.TRUNCATION) {
            Collections.swap(order, 0, order.indexOf(rack.awaitLeader()));
        }
        // Half of the cuts hit all, so that no member can repair another's loss.
        return order.subList(0, Math.min(order.size(), 1 + random.nextInt(4)));
    }

    private CompletableFuture<Void> arm(String id) {
        var trigger = moment.trigger(random);
        return rack.disk(id)
                .cutBefore(operation -> {
                    lastOperation = operation.kind() + " " + operation.path();
                    return trigger.test(operation);
                });
    }

    private void prepare(String first) {
        List<String> others = rack.others(first);
        switch (moment) {
            case RESTART -> rack.stop(List.of(first));
            case SNAPSHOT_INSTALL -> {
                rack.stop(List.of(first));
                others.forEach(rack::erase);
            }
            case TRUNCATION -> {
                // The leader appends an entry that the next leader does not have.
                rack.stop(others);
                var _ = ledger.tryWrite(rack.store(first));
                rack.stop(List.of(first));
                rack.start(others);
                ledger.write(rack.store(others.getFirst()));
            }
            default -> {}
        }
    }

    private void startLoad(ScheduledExecutorService load, String first) {
        for (int i = 0; i < WRITERS; i++) {
            repeat(load, () -> rack.findLeader().ifPresent(ledger::tryWrite));
        }
        repeat(load, () -> provoke(rack.store(first), first));
    }

    private static void repeat(ScheduledExecutorService load, Runnable task) {
        var _ = load.scheduleWithFixedDelay(task, 0, WRITE_PAUSE.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void provoke(Store store, String id) {
        try {
            switch (moment) {
                case LOG_ROLL ->
                        store.commit(
                                Transaction.put(
                                        Bytes.utf8("/ballast"), Bytes.utf8("x".repeat(1 << 20))));
                case PURGE, ERASURE -> store.erase(store.currentRevision());
                case MEMBER_CHANGE -> changeAddress(store, id);
                default -> {}
            }
        } catch (StoreException _) {
            // There was an election, or the power is off. The next run tries again.
        }
    }

    /** Switches between two names of the same address, by joint consensus. */
    private void changeAddress(Store store, String id) {
        String address = store.members().all().get(rack.ids().indexOf(id)).address();
        String host = address.startsWith("localhost") ? "127.0.0.1" : "localhost";
        store.members().update(id, host + address.substring(address.indexOf(':')));
    }
}
