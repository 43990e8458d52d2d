package io.trireme.store.etcd;

import io.trireme.store.Bytes;
import io.trireme.store.Compare;
import io.trireme.store.KeyRange;
import io.trireme.store.KeyValue;
import io.trireme.store.LeaseId;
import io.trireme.store.Operation;
import io.trireme.store.PutOptions;
import io.trireme.store.Revision;
import io.trireme.store.StoreException;
import io.trireme.store.Transaction;
import io.trireme.store.TransactionOutcome;
import io.trireme.store.TransactionOutcome.OperationResult.Got;
import io.trireme.store.WatchEvent;
import io.trireme.store.auth.Caller;
import io.trireme.store.auth.DeniedException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Optional;

/**
 * One call's way to a lock or to the leadership of an election. It waits for the key right before
 * its own, so that only who is next looks again when somebody leaves.
 */
final class MutexWaiter {
    private static final Logger LOG = LoggerFactory.getLogger(MutexWaiter.class);

    private final EtcdMutexes contests;
    private final Caller caller;
    private final EtcdMutex contest;
    private final Session session;
    private final ChangeWait wait;

    /**
     * The key to take away when the call is given up, or null. One that held the contest before the
     * call is an earlier call's success.
     */
    private ContestKey waiting;

    /**
     * What was won.
     *
     * @param entered the revision at which the contender's key was made or found
     * @param held a revision at which no key was before it
     */
    record Won(ContestKey key, LeaseId lease, Revision entered, Revision held) {}

    /**
     * A session's key when the call began.
     *
     * @param first whether it holds the contest
     */
    private record Entry(ContestKey key, Bytes value, Revision revision, boolean first) {}

    /**
     * @param caller as they were when the call began: their token may end while it waits
     */
    MutexWaiter(
            EtcdMutexes contests,
            Caller caller,
            EtcdMutex contest,
            Session session,
            ChangeWait wait) {
        this.contests = contests;
        this.caller = caller;
        this.contest = contest;
        this.session = session;
        this.wait = wait;
    }

    /** As {@link EtcdMutexes#contend}. */
    Won contend(Optional<Bytes> proposal) {
        try {
            Entry entry = enter(proposal.orElse(Bytes.EMPTY));
            if (proposal.isPresent() && !proposal.get().equals(entry.value())) {
                contests.proclaim(caller, entry.key(), proposal.get());
            }
            Revision held = entry.first() ? entry.revision() : awaitTurn(entry.key());
            wait.requireWanted();
            return new Won(entry.key(), session.lease(), entry.revision(), held);
        } catch (RuntimeException e) {
            giveUp();
            throw e;
        }
    }

    private Entry enter(Bytes value) {
        Bytes key = contest.key(session.lease());
        var holder = new Operation.Get(contest.keys(), EtcdMutex.HOLDER);
        TransactionOutcome outcome =
                commit(
                        new Transaction(
                                List.of(new Compare.ModRevision(key, Revision.ZERO)),
                                List.of(
                                        new Operation.Put(
                                                key, value, PutOptions.leased(session.lease())),
                                        holder),
                                List.of(new Operation.Get(KeyRange.single(key), 1), holder)));
        boolean first = entries(outcome, 1).getFirst().key().equals(key);
        if (outcome.succeeded()) {
            waiting = new ContestKey(key, outcome.revision().value());
            return new Entry(waiting, value, outcome.revision(), first);
        }
        KeyValue found = entries(outcome, 0).getFirst();
        var own = new ContestKey(key, found.created().value());
        waiting = first ? null : own;
        return new Entry(own, found.value(), outcome.revision(), first);
    }

    private Revision awaitTurn(ContestKey own) {
        while (true) {
            TransactionOutcome seen = look(own);
            if (entries(seen, 0).stream().noneMatch(own::is)) {
                throw MutexErrors.sessionExpired(contest.kind());
            }
            List<KeyValue> before = entries(seen, 1);
            if (before.isEmpty()) {
                return seen.revision();
            }
            Bytes next = before.getFirst().key();
            wait.next(
                    contest.keys(),
                    seen.revision().next(),
                    session.patience(),
                    event ->
                            event instanceof WatchEvent.Delete
                                    && (event.key().equals(next) || event.key().equals(own.key())));
            session.renew();
        }
    }

    /** Reads the session's key, and the one before it, at one revision. */
    private TransactionOutcome look(ContestKey own) {
        return commit(
                new Transaction(
                        List.of(),
                        List.of(
                                new Operation.Get(KeyRange.single(own.key()), 1),
                                new Operation.Get(contest.keys(), EtcdMutex.before(own))),
                        List.of()));
    }

    private TransactionOutcome commit(Transaction transaction) {
        return contests.access().commit(caller, transaction);
    }

    private static List<KeyValue> entries(TransactionOutcome outcome, int operation) {
        return ((Got) outcome.results().get(operation)).entries();
    }

    /** Others are not to wait for a session whose call is over. */
    private void giveUp() {
        try {
            if (contests.store().status().leader().isEmpty()) {
                // The caller would wait for as long as a write may take to fail.
                throw new StoreException.Unavailable("there is no leader");
            }
            if (session.made()) {
                session.writes().revokeLease(session.lease());
            } else if (waiting != null) {
                commit(waiting.leave());
            }
        } catch (StoreException | DeniedException e) {
            LOG.atInfo()
                    .addKeyValue("lease", session.lease())
                    .setCause(e)
                    .log("the session of a cancelled call stays queued until its lease expires");
        }
    }
}
