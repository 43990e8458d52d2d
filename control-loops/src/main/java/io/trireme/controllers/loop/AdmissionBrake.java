package io.trireme.controllers.loop;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.trireme.api.status.ApiStatus;
import io.trireme.client.ApiClientException;
import io.trireme.client.DeleteOptions;
import io.trireme.client.ResourceClient;
import io.trireme.controllers.workload.Counts;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * A brake for owners whose dependents admission changes so that the controller no longer recognizes
 * them. The controller would create the same dependent again without end. Instead, the changed
 * object is deleted, and the owner's creations fail without a request until a backoff has passed or
 * its spec changes. The work queue's backoff is not enough: each creation and deletion wakes the
 * owner. One per controller and term; any thread may use it.
 */
public final class AdmissionBrake {
    private static final Duration BACKOFF_MIN = Duration.ofSeconds(10);
    private static final Duration BACKOFF_MAX = Duration.ofMinutes(5);

    private record OwnerVersion(String uid, long generation) {
        static OwnerVersion of(HasMetadata owner) {
            ObjectMeta metadata = owner.getMetadata();
            return new OwnerVersion(metadata.getUid(), Counts.orZero(metadata.getGeneration()));
        }
    }

    private record Hold(ApiStatus failure, Duration backoff, Instant until) {}

    private final InstantSource steady;
    private final Map<OwnerVersion, Hold> holds = new ConcurrentHashMap<>();

    public AdmissionBrake(LeaderTerm term) {
        this.steady = term.steady();
    }

    /**
     * Creates a dependent.
     *
     * @param recognized whether the controller takes the stored object for the wanted one
     * @throws ApiClientException with code 422 if it does not, or recently did not
     */
    public <T extends HasMetadata> T create(
            HasMetadata owner, ResourceClient<T> client, T wanted, Predicate<T> recognized)
            throws InterruptedException {
        Hold hold = holds.get(OwnerVersion.of(owner));
        if (hold != null && hold.until().isAfter(steady.instant())) {
            throw new ApiClientException(hold.failure());
        }
        return verify(owner, client, client.create(wanted), recognized);
    }

    /** Checks the response to a write as {@link #create} does, and returns it. */
    public <T extends HasMetadata> T verify(
            HasMetadata owner, ResourceClient<T> client, T stored, Predicate<T> recognized)
            throws InterruptedException {
        if (recognized.test(stored)) {
            return stored;
        }
        String message =
                "an admission webhook or policy changed the labels, owner or content of the new "
                        + stored.getKind()
                        + " so that its controller does not recognize it; it was deleted";
        var failure = new ApiStatus(422, "Invalid", message, Optional.empty());
        hold(owner, failure);
        boolean _ =
                client.delete(stored, DeleteOptions.DEFAULT.withPropagationPolicy("Background"));
        throw new ApiClientException(failure);
    }

    private void hold(HasMetadata owner, ApiStatus failure) {
        Instant now = steady.instant();
        holds.values().removeIf(hold -> hold.until().plus(BACKOFF_MAX).isBefore(now));
        holds.compute(
                OwnerVersion.of(owner),
                (_, last) -> {
                    Duration backoff =
                            last == null
                                    ? BACKOFF_MIN
                                    : Collections.min(
                                            List.of(last.backoff().multipliedBy(2), BACKOFF_MAX));
                    // The other failures of the same batch do not double it again.
                    return last != null && last.until().isAfter(now)
                            ? last
                            : new Hold(failure, backoff, now.plus(backoff));
                });
    }
}
