package io.trireme.protection.archive;

import io.trireme.store.LeaseId;
import io.trireme.store.LeaseOutcome;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.StoreStatus;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The choice of the server that uploads. It is the Raft leader, unless that has been failing and
 * has asked for a substitute. A substitute holds a key on a lease until it fails too or the leader
 * changes. The {@link UploaderClaim} fences whoever uploaded before. One thread calls {@link
 * #reconcile}.
 */
final class UploadTurn {
    private static final Logger log = LoggerFactory.getLogger(UploadTurn.class);

    private static final long LEASE_SECONDS = 15;

    private final Store store;
    private final BooleanSupplier able;

    /** Holds the name of the leader that asks for a substitute. */
    private final StoreKey wanted;

    private final StoreKey substitute;
    private final Countdown failureGrace = new Countdown(Duration.ofSeconds(5));
    private final Countdown renewal = new Countdown(Duration.ofSeconds(LEASE_SECONDS / 3));
    private final Countdown probePause = new Countdown(Duration.ofSeconds(10));

    /** Keeps a fault that all servers share from passing the turn around all the time. */
    private final Countdown failurePause = new Countdown(Duration.ofMinutes(5));

    private volatile LeaseId lease = LeaseId.NONE;
    private volatile boolean substituted;

    /**
     * @param able whether this server's archive works and it reaches the off-site one
     */
    UploadTurn(Store store, BooleanSupplier able) {
        this.store = store;
        this.able = able;
        this.wanted = new StoreKey(store, "substitute-wanted");
        this.substitute = new StoreKey(store, "substitute");
        failureGrace.restart();
    }

    /** From memory. */
    boolean isMine() {
        return !lease.equals(LeaseId.NONE)
                || (store.status().role() == StoreStatus.Role.LEADER && !substituted);
    }

    /**
     * @param failing whether this server's uploads fail at present
     */
    void reconcile(boolean failing) {
        if (!failing || !isMine()) {
            failureGrace.restart();
        }
        StoreStatus status = store.status();
        boolean asked = status.leader().equals(Optional.of(wanted.text()));
        substituted = substitute.find().isPresent();
        if (!lease.equals(LeaseId.NONE)) {
            holdOrResign(asked);
            return;
        }
        if (substituted) {
            return;
        }
        if (status.role() == StoreStatus.Role.LEADER) {
            if (failureGrace.isOver() && !asked) {
                var _ = wanted.put(status.self());
            } else if (!failing && !wanted.text().isEmpty()) {
                var _ = wanted.put("");
            }
        } else if (asked && failurePause.isOver() && probePause.isOver()) {
            probePause.restart();
            if (able.getAsBoolean()) {
                volunteer(status.self());
            }
        }
    }

    private void volunteer(String self) {
        if (store.leases().grantOverQuota(LEASE_SECONDS) instanceof LeaseOutcome.Granted(var id, _)
                && substitute.replace(Revision.ZERO, self, id).isPresent()) {
            lease = id;
            failureGrace.restart();
            log.atInfo().log("uploading the archive in place of the Raft leader");
        }
    }

    private void holdOrResign(boolean asked) {
        if (failureGrace.isOver()) {
            failurePause.restart();
        }
        if (!asked || !failurePause.isOver()) {
            resign();
        } else if (renewal.isOver()) {
            if (!(store.leases().renew(lease) instanceof LeaseOutcome.Granted)) {
                lease = LeaseId.NONE;
            }
            renewal.restart();
        }
    }

    private void resign() {
        LeaseId held = lease;
        lease = LeaseId.NONE;
        store.leases().revoke(held);
    }

    /**
     * Frees a substitute's turn, after the last {@link #reconcile}. It waits only briefly for a
     * quorum.
     */
    void close() {
        if (!lease.equals(LeaseId.NONE)) {
            try {
                CompletableFuture.runAsync(this::resign, Thread::startVirtualThread)
                        .orTimeout(2, TimeUnit.SECONDS)
                        .join();
            } catch (CompletionException e) {
                log.atDebug().setCause(e).log("the substitute's lease is left to expire");
            }
        }
    }
}
