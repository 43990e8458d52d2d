package io.trireme.operations.status;

import io.trireme.election.TakeoverCause;
import io.trireme.operations.status.ElectedLeases.Elected;
import io.trireme.operations.status.LeaseView.Handover;
import io.trireme.operations.status.LeaseView.Kind;
import io.trireme.store.Revision;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;

/**
 * Times the changes of the components' Leases on the monotonic clock. Only a Lease that is older
 * than this process is aged by its {@code renewTime}, and only once.
 */
final class LeaseTracker {
    private final Instant started;
    private final Map<String, Sighting> sightings = new ConcurrentSkipListMap<>();

    private record Sighting(
            Elected lease, Revision version, long nanos, Optional<Handover> handover) {
        /**
         * Leases come from a cache. The store may be ahead of it, and have a later holder's token.
         */
        boolean covers(Revision token) {
            return token.value() <= version.value();
        }
    }

    LeaseTracker(Instant started) {
        this.started = started;
    }

    /** Records a Lease's state, and returns whether a term began or ended. One caller at a time. */
    boolean observe(String role, Elected lease, Revision version, Instant now, long nanos) {
        Sighting before = sightings.get(role);
        if (before == null) {
            sightings.put(role, first(lease, version, now, nanos));
            return true;
        }
        if (before.lease().equals(lease)) {
            sightings.put(role, new Sighting(lease, version, before.nanos(), before.handover()));
            return false;
        }
        boolean sameTerm =
                before.lease().holder().equals(lease.holder())
                        && before.lease().since().equals(lease.since());
        sightings.put(
                role,
                new Sighting(
                        lease,
                        version,
                        nanos,
                        sameTerm
                                ? before.handover()
                                : Optional.of(handover(before, lease, nanos))));
        return !sameTerm;
    }

    /** Forgets the Leases of other roles, which were deleted. */
    void retain(Set<String> roles) {
        sightings.keySet().retainAll(roles);
    }

    private Sighting first(Elected lease, Revision version, Instant now, long nanos) {
        long ageMillis =
                Times.parse(lease.renewed())
                        .map(renewed -> Duration.between(renewed, now).toSeconds())
                        .map(seconds -> Math.clamp(seconds, 0, Integer.MAX_VALUE) * 1_000L)
                        .orElse(0L);
        boolean created =
                lease.transitions() == 0
                        && Times.parse(lease.since()).filter(started::isBefore).isPresent();
        return new Sighting(
                lease,
                version,
                nanos - Duration.ofMillis(ageMillis).toNanos(),
                created
                        ? Optional.of(
                                new Handover(Optional.empty(), Kind.ABSENT, Duration.ZERO, nanos))
                        : Optional.empty());
    }

    private static Handover handover(Sighting before, Elected lease, long nanos) {
        Duration silence = Duration.ofNanos(nanos - before.nanos());
        if (before.lease().holder().isEmpty()) {
            return new Handover(
                    before.handover().flatMap(Handover::from), Kind.RELEASED, silence, nanos);
        }
        Kind seen =
                lease.holder().isEmpty()
                        ? Kind.RELEASED
                        : silence.compareTo(before.lease().duration()) >= 0
                                ? Kind.EXPIRED
                                : Kind.HELD;
        Kind kind = lease.takeover().map(LeaseTracker::kind).orElse(seen);
        return new Handover(Optional.of(before.lease().holder()), kind, silence, nanos);
    }

    private static Kind kind(TakeoverCause cause) {
        return switch (cause) {
            case EXITED -> Kind.EXITED;
            case SILENT -> Kind.SILENT;
            case UNHEALTHY -> Kind.UNHEALTHY;
        };
    }

    /**
     * @param tokens finds the fencing token by the Lease's name
     */
    List<LeaseView> views(Function<String, Optional<Revision>> tokens, long nanos) {
        return sightings.entrySet().stream()
                .map(entry -> {
                    Sighting one = entry.getValue();
                    return new LeaseView(
                            entry.getKey(),
                            one.lease(),
                            tokens.apply(one.lease().name()).filter(one::covers),
                            Duration.ofNanos(Math.max(0, nanos - one.nanos())),
                            one.handover());
                })
                .toList();
    }
}
