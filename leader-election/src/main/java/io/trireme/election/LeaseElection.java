package io.trireme.election;

import static java.util.Objects.requireNonNull;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.trireme.client.Fence;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.function.Supplier;

/**
 * One candidate's decisions, as a state machine: ask for the next step, do it, tell what came of
 * it. Pure: times are nanoseconds of the candidate's own monotonic clock. Clocks of different
 * candidates are never compared; a lease counts as lapsed when it has not changed for its duration
 * by the clock of the one who looks.
 */
final class LeaseElection {
    private enum Phase {
        FOLLOWING,
        STARTING,
        LEADING,
        STOPPING,
        RELEASING,
        ENDED
    }

    private static final int RELEASE_ATTEMPTS_MAX = 3;
    private static final Duration ELIGIBILITY_POLL = Duration.ofMillis(50);

    /** More than can be under way at once, with the pauses between them. */
    private static final int OWN_IDENTITIES_MAX = 16;

    private final ElectionConfig config;
    private final Supplier<String> suffixes;
    private final ObservedLease observed;
    private final RequestBackoff patience;

    private Phase phase = Phase.FOLLOWING;
    private boolean closing;

    /** How long to leave a free lease to other candidates. */
    private Duration holdBack = Duration.ZERO;

    /** A watch tells of the Lease, so that one that follows looks for itself less often. */
    private boolean watched;

    /** Nothing may be written before the Lease was read again. */
    private boolean mustRead = true;

    private long nextAttemptAt;

    /** One that follows does nothing before, whatever it is told: keeps failures apart. */
    private long restUntil;

    /**
     * Identities of this candidate that may hold the lease: the present term's, or those of
     * attempts that had no answer, which the server may yet act on.
     */
    private final SequencedSet<String> ownIdentities = new LinkedHashSet<>();

    /** The cause of a takeover that has not begun a term yet; a lost response repeats the write. */
    private Optional<TakeoverCause> takeoverCause = Optional.empty();

    private final SentRenewals sent = new SentRenewals();

    private Optional<Fence> fence = Optional.empty();

    /** When the last renewal that succeeded was sent. */
    private long renewedAt;

    private int releaseAttempts;

    private boolean resigning;

    private boolean eligible = true;

    /** The hold-back starts no earlier, so that candidates that start together keep their order. */
    private long holdBackFrom;

    /** The holder has ended, and the hold-back starts when a fresh read succeeds. */
    private boolean awaitsStore;

    /**
     * @param suffixes never gives the same twice; makes each term's identity unique
     */
    LeaseElection(ElectionConfig config, Supplier<String> suffixes, long now) {
        this.config = requireNonNull(config, "config");
        this.suffixes = requireNonNull(suffixes, "suffixes");
        this.observed = new ObservedLease(config.retryPeriod().multipliedBy(2), now);
        this.patience = new RequestBackoff(config.retryPeriod(), config.renewDeadline());
        this.nextAttemptAt = now;
        this.restUntil = now;
        this.holdBackFrom = now;
    }

    ElectionStep next(long now, Instant wallTime) {
        return switch (phase) {
            case FOLLOWING -> follow(now, wallTime);
            case STARTING -> start(now, wallTime);
            case LEADING -> lead(now, wallTime);
            case STOPPING -> stop(now);
            case RELEASING -> release(now, wallTime);
            case ENDED -> new ElectionStep.Done();
        };
    }

    private ElectionStep follow(long now, Instant wallTime) {
        if (closing) {
            phase = Phase.ENDED;
            return new ElectionStep.Done();
        }
        long attemptAt = later(nextAttemptAt, restUntil);
        if (now - attemptAt < 0) {
            return new ElectionStep.Wait(attemptAt);
        }
        if (mustRead || awaitsStore) {
            return new ElectionStep.Read(awaitsStore, now + patience.answerNanos());
        }
        if (!eligible) {
            return new ElectionStep.Wait(now + ELIGIBILITY_POLL.toNanos());
        }
        // Whatever comes of this, the next attempt begins with a look.
        mustRead = true;
        long acquirableAt = acquirableAt();
        if (now - acquirableAt < 0) {
            long lookAt = now + config.retryPeriod().toNanos() * (watched ? 2 : 1);
            nextAttemptAt = lookAt - acquirableAt < 0 ? lookAt : acquirableAt;
            return new ElectionStep.Wait(nextAttemptAt);
        }
        if (!holds()) {
            takeoverCause = observed.takeoverCause();
        }
        String identity = config.identity() + "_" + suffixes.get();
        ownIdentities.add(identity);
        if (ownIdentities.size() > OWN_IDENTITIES_MAX) {
            ownIdentities.removeFirst();
        }
        var taken =
                observed.lease()
                        .map(lease -> LeaseRecords.taken(lease, config, identity, wallTime))
                        .map(lease -> LeaseRecords.withCause(lease, takeoverCause))
                        .orElseGet(() -> LeaseRecords.first(config, identity, wallTime));
        return new ElectionStep.Write(
                taken, observed.lease().isEmpty(), now + patience.answerNanos());
    }

    /** From when on this candidate may take the lease, if it does not change meanwhile. */
    private long acquirableAt() {
        return holds()
                // Left by a term of our own, whose work has ended; or won by an attempt without
                // answer: its sight does not tell the fence's token, as others may have changed
                // the Lease since.
                ? observed.changedAt()
                : later(observed.freeAt(), holdBackFrom) + holdBack.toNanos();
    }

    private ElectionStep start(long now, Instant wallTime) {
        if (now - renewedAt >= config.renewDeadline().toNanos()) {
            // The process stood still since the lease was won: the term is over unbegun.
            fence = Optional.empty();
            mustRead = true;
            nextAttemptAt = now;
            phase = Phase.FOLLOWING;
            return next(now, wallTime);
        }
        phase = Phase.LEADING;
        return new ElectionStep.Start(fence.orElseThrow());
    }

    private boolean holds() {
        return ownIdentities.contains(observed.holder());
    }

    private static long later(long one, long other) {
        return one - other < 0 ? other : one;
    }

    private ElectionStep lead(long now, Instant wallTime) {
        long deadline = renewedAt + config.renewDeadline().toNanos();
        if (closing || now - deadline >= 0) {
            phase = Phase.STOPPING;
            return next(now, wallTime);
        }
        if (now - nextAttemptAt < 0) {
            return new ElectionStep.Wait(nextAttemptAt - deadline < 0 ? nextAttemptAt : deadline);
        }
        long patientUntil = now + patience.answerNanos();
        long giveUpAt = patientUntil - deadline < 0 ? patientUntil : deadline;
        if (mustRead) {
            return new ElectionStep.Read(true, giveUpAt);
        }
        var renewed = LeaseRecords.renewed(observed.lease().orElseThrow(), wallTime);
        sent.add(renewed, now);
        return new ElectionStep.Write(renewed, false, giveUpAt);
    }

    private ElectionStep stop(long now) {
        boolean release = (closing || resigning) && holds();
        phase = release ? Phase.RELEASING : Phase.FOLLOWING;
        releaseAttempts = 0;
        fence = Optional.empty();
        sent.forget();
        mustRead = !release;
        nextAttemptAt = now;
        restUntil = resigning ? now + 2 * config.retryPeriod().toNanos() : now;
        resigning = false;
        return new ElectionStep.Stop();
    }

    private ElectionStep release(long now, Instant wallTime) {
        if (releaseAttempts == RELEASE_ATTEMPTS_MAX || (!mustRead && !holds())) {
            phase = Phase.FOLLOWING;
            mustRead = true;
            return next(now, wallTime);
        }
        if (now - nextAttemptAt < 0) {
            return new ElectionStep.Wait(nextAttemptAt);
        }
        releaseAttempts++;
        long giveUpAt = now + config.retryPeriod().toNanos();
        return mustRead
                ? new ElectionStep.Read(true, giveUpAt)
                : new ElectionStep.Write(
                        LeaseRecords.released(observed.lease().orElseThrow(), wallTime),
                        false,
                        giveUpAt);
    }

    /** How long to leave a free lease to others from now on; asked for before each step. */
    void holdBack(Duration duration) {
        holdBack = duration;
    }

    /** Sets whether this candidate may acquire the lease. A running term is not affected. */
    void eligible(boolean value, long now) {
        if (value && !eligible) {
            holdBackFrom = now;
        }
        eligible = value;
    }

    /** The Lease as a watch shows it, perhaps late; empty when it was deleted. */
    void seen(Optional<Lease> lease, long now) {
        if (phase == Phase.FOLLOWING) {
            look(lease, now);
            watched = true;
            mustRead = false;
            nextAttemptAt = now;
        }
        // A leader asks the server itself: an old sight must not end its term.
        lease.ifPresent(one -> recognize(one, now));
    }

    private void look(Optional<Lease> lease, long now) {
        if (observed.see(lease, now) && !holds()) {
            // Another's writes get through: a call that hangs is the exception again. A mere answer
            // says less, since looks may be quick where writes are slow.
            patience.restore();
        }
    }

    /** Takes the sight of an own renewal for its answer, if that has not come yet. */
    private void recognize(Lease lease, long now) {
        if (phase == Phase.LEADING) {
            sent.find(lease).ifPresent(sentAt -> renewed(lease, sentAt, now));
        }
    }

    /**
     * The holder of this identity has ended for certain: its lease need not be waited out. Should
     * that be wrong, its writes are refused from the next term on, as those of any late leader.
     *
     * <p>The holder may have led the store too. A hold-back that ran during the store's election
     * would be over before the preferred candidate could write, and the store's new leader would
     * win every lease.
     */
    void ended(String holderIdentity, long now) {
        observed.end(holderIdentity, now);
        if (phase == Phase.FOLLOWING) {
            if (holderIdentity.equals(observed.holder())) {
                awaitsStore = holdBack.isPositive();
                // A read from the server's cache would only repeat what the watch has shown.
                mustRead &= !watched;
            }
            nextAttemptAt = now;
        }
    }

    /** The holder of this identity has stopped responding; see {@link Rivals#awaitSilence}. */
    void silent(String holderIdentity, long now) {
        suspect(holderIdentity, TakeoverCause.SILENT, now);
    }

    /** The holder of this identity is unhealthy; see {@link Rivals#awaitUnhealthy}. */
    void unhealthy(String holderIdentity, long now) {
        suspect(holderIdentity, TakeoverCause.UNHEALTHY, now);
    }

    private void suspect(String holderIdentity, TakeoverCause cause, long now) {
        if (phase == Phase.FOLLOWING) {
            observed.suspect(holderIdentity, cause, now);
            nextAttemptAt = now;
        }
    }

    /** The Lease as it is; empty when there is none. */
    void read(Optional<Lease> lease, long now) {
        look(lease, now);
        watched = false;
        mustRead = false;
        if (awaitsStore) {
            awaitsStore = false;
            holdBackFrom = now;
        }
        if (phase == Phase.LEADING && !holds()) {
            phase = Phase.STOPPING;
        }
        lease.ifPresent(one -> recognize(one, now));
    }

    /**
     * The write was done.
     *
     * @param sentAt before it was sent: the earliest time from which others may count
     */
    void written(Lease answer, long sentAt, long now) {
        patience.restore();
        switch (phase) {
            case FOLLOWING -> begin(answer, sentAt, now);
            case LEADING -> renewed(answer, sentAt, now);
            case RELEASING -> {
                observed.see(Optional.of(answer), now);
                phase = Phase.FOLLOWING;
                mustRead = true;
            }
            case STARTING, STOPPING, ENDED ->
                    throw new IllegalStateException("no write was asked for in " + phase);
        }
    }

    private void renewed(Lease lease, long sentAt, long now) {
        if (sentAt - renewedAt > 0) {
            observed.see(Optional.of(lease), now);
            renewedAt = sentAt;
            nextAttemptAt = sentAt + config.retryPeriod().toNanos();
            mustRead = false;
        }
    }

    private void begin(Lease answer, long sentAt, long now) {
        observed.see(Optional.of(answer), now);
        if (now - sentAt >= config.renewDeadline().toNanos()) {
            nextAttemptAt = now; // Answered so late that the term would be over at once.
            return;
        }
        fence =
                Optional.of(
                        new Fence(
                                config.namespace(),
                                config.leaseName(),
                                answer.getMetadata().getResourceVersion()));
        takeoverCause = Optional.empty();
        ownIdentities.removeIf(one -> !one.equals(observed.holder()));
        sent.forget();
        renewedAt = sentAt;
        nextAttemptAt = sentAt + config.retryPeriod().toNanos();
        mustRead = false;
        phase = Phase.STARTING;
    }

    /** The write surely was not done, since the Lease is not as it was read. */
    void refused(long now) {
        patience.restore();
        mustRead = true;
        // A cache may need a moment to show who was quicker.
        nextAttemptAt = phase == Phase.FOLLOWING ? now + patience.pauseNanos() : now;
    }

    /** No answer, or one that tells nothing about the Lease; a write may have been done. */
    void failed(long now) {
        nextAttemptAt = now + patience.pauseNanos();
        patience.lose();
        if (phase == Phase.FOLLOWING) {
            mustRead = true;
            restUntil = nextAttemptAt;
        }
        // A leader writes again what it wrote: if that was done after all, it is refused and looks.
    }

    /**
     * Ends the term for another candidate, which has two looks' time to begin its own: since it
     * shall lead, or since this one's work failed and would fail again.
     */
    void resign() {
        if (phase == Phase.LEADING) {
            phase = Phase.STOPPING;
            resigning = true;
        }
    }

    /** Ends the election: the term is stopped and the lease given back. */
    void close() {
        closing = true;
    }

    ObservedLease observed() {
        return observed;
    }

    /** The identity that another candidate holds the lease by; empty for none. */
    String rival() {
        return phase == Phase.FOLLOWING && !holds() ? observed.holder() : "";
    }

    /** The present term's, from its start until its stop. */
    Optional<Fence> fence() {
        return phase == Phase.LEADING || phase == Phase.STOPPING ? fence : Optional.empty();
    }
}
