package io.trireme.store.ratis;

import com.google.common.util.concurrent.Futures;

import io.trireme.common.loop.BackgroundLoop;
import io.trireme.store.StoreException;
import io.trireme.store.core.Command;
import io.trireme.store.core.Lease;
import io.trireme.store.ratis.statemachine.LeaseClock;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * On the leader, ends leases whose time is over, by a command in the log, and notes now and then
 * how long the others still last. A command of a leader that leads no more does no harm: a lease
 * that was renewed since is not the one that it names.
 */
record LeaseExpiry(
        String self, LeaseClock clock, BooleanSupplier leads, Consumer<Command> proposer) {
    private static final Logger LOG = LoggerFactory.getLogger(LeaseExpiry.class);
    private static final Duration ROUND = Duration.ofMillis(250);

    /**
     * The pause while no lease is about to end. A lease that is granted meanwhile lasts as long.
     */
    private static final Duration IDLE_ROUND = Duration.ofSeconds(1);

    /**
     * Proposed side by side, so that they share entries of the log; more would crowd out writes.
     */
    private static final int TOGETHER_MAX = 32;

    /** So often in a round. */
    private static final int BATCHES_MAX = 32;

    /** What a restart of all members at once may add to a lease. */
    private static final long UNNOTED_SECONDS = 60;

    /**
     * @param onFault told if leases end no more
     */
    BackgroundLoop start(Consumer<Throwable> onFault) {
        return MemberLoops.startPaced(
                "store-" + self + "-leases",
                ROUND,
                () -> {
                    round();
                    return clock.anyEndsWithin(IDLE_ROUND) ? ROUND : IDLE_ROUND;
                },
                onFault);
    }

    private void round() throws InterruptedException {
        if (!leads.getAsBoolean()) {
            return;
        }
        boolean more = true;
        for (int batch = 0; more && batch < BATCHES_MAX; batch++) {
            List<Lease> over = clock.over(TOGETHER_MAX);
            more =
                    propose(over, lease -> new Command.ExpireLease(lease.id(), lease.renewedAt()))
                            && over.size() == TOGETHER_MAX;
        }
        List<Lease> unnoted = clock.unnoted(UNNOTED_SECONDS);
        for (int done = 0; done < unnoted.size(); done += TOGETHER_MAX) {
            propose(
                    unnoted.subList(done, Math.min(done + TOGETHER_MAX, unnoted.size())),
                    lease ->
                            new Command.CheckpointLease(
                                    lease.id(), lease.renewedAt(), lease.remainingSeconds()));
        }
    }

    /** Returns when all are answered; false if a lease is left to the next round. */
    private boolean propose(List<Lease> leases, Function<Lease, Command> command)
            throws InterruptedException {
        if (leases.isEmpty()) {
            return true;
        }
        var threads = Thread.ofVirtual().name("store-" + self + "-lease-", 0).factory();
        try (var proposals = Executors.newThreadPerTaskExecutor(threads)) {
            boolean done = true;
            for (Future<Boolean> answer :
                    proposals.invokeAll(
                            leases.stream()
                                    .map(lease -> proposal(command.apply(lease)))
                                    .toList())) {
                done &= Futures.getUnchecked(answer);
            }
            return done;
        }
    }

    private Callable<Boolean> proposal(Command command) {
        return () -> {
            try {
                proposer.accept(command);
                LOG.atDebug().addKeyValue("command", command).log("lease expired or checkpointed");
                return true;
            } catch (StoreException e) {
                LOG.atDebug().setCause(e).log("lease expiry failed; will retry");
                return false;
            }
        };
    }
}
