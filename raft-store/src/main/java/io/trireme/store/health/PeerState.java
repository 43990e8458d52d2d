package io.trireme.store.health;

import io.trireme.store.health.HealthReport.Link;

import java.util.Optional;
import java.util.OptionalLong;

/** A member's knowledge of one peer: the results of its probes, and the peer's latest report. */
final class PeerState {
    /** A report is used for this long, and a peer without one is then silent. */
    private static final long SILENCE_MILLIS = 1_500;

    private static final int ROUND_TRIPS = 24;

    /** With fewer probes, chance makes an outlier of one of several equally lossy links. */
    private static final int LOSS_SAMPLES = 96;

    /** A lost segment costs at least 200 ms on Linux; the difference allows for jitter. */
    private static final long LATE_MILLIS = 170;

    private record Received(HealthReport report, long createdMillis) {}

    private final RecentSamples roundTrips = new RecentSamples(ROUND_TRIPS);
    private final RecentSamples lossSamples = new RecentSamples(LOSS_SAMPLES);
    private OptionalLong waitingSince = OptionalLong.empty();
    private boolean rejected;
    private Optional<Received> direct = Optional.empty();
    private Optional<Received> newest = Optional.empty();

    void probeSent(long now) {
        waitingSince = OptionalLong.of(waitingSince.orElse(now));
    }

    /** A failed probe adds no sample, so that one long outage does not pass for a lossy link. */
    void probeSucceeded(long roundTripMillis) {
        roundTrips.add(roundTripMillis);
        lossSamples.add(roundTripMillis);
        waitingSince = OptionalLong.empty();
        rejected = false;
    }

    void probeFailed(boolean rejected) {
        this.rejected = rejected;
    }

    void received(HealthReport report, boolean relayed, long now) {
        long created = now - report.ageMillis();
        var received = Optional.of(new Received(report, created));
        if (!relayed) {
            direct = received;
        }
        if (!relayed || newest.map(known -> known.createdMillis() < created).orElse(true)) {
            newest = received;
        }
    }

    Link link(long now) {
        return new Link(now - waitingSince.orElse(now), roundTrips.reachedBy(ROUND_TRIPS / 4));
    }

    /** The link's own delay, without that of busy processes; zero until enough probes are known. */
    long shortestRoundTripMillis() {
        return lossSamples.reachedBy(LOSS_SAMPLES);
    }

    long latePercent() {
        return lossSamples.percentAboveMedian(LATE_MILLIS);
    }

    Optional<HealthReport> findReport(long now) {
        return fresh(newest, now);
    }

    /** Only these are relayed, so that an old report cannot circulate. */
    Optional<HealthReport> findDirectReport(long now) {
        return fresh(direct, now);
    }

    private static Optional<HealthReport> fresh(Optional<Received> received, long now) {
        return received.map(one -> one.report().withAge(now - one.createdMillis()))
                .filter(report -> report.ageMillis() <= SILENCE_MILLIS);
    }

    /** Whether probes time out, and no other member has news of the peer either. */
    boolean isSilent(long now) {
        return !rejected
                && now - waitingSince.orElse(now) >= SILENCE_MILLIS
                && findReport(now).isEmpty();
    }
}
