package io.trireme.election;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * The reason for taking a Lease before it expired. The new holder records it in the Lease's
 * annotation {@value #ANNOTATION} as {@code CAUSE/IDENTITY}. Its own identity is part of the value,
 * because a candidate that does not know the annotation leaves it in place.
 */
public enum TakeoverCause {
    /** The previous holder's process had exited. */
    EXITED,

    /** The previous holder had stopped responding and renewing. */
    SILENT,

    /** The previous holder was unhealthy and had stopped renewing. */
    UNHEALTHY;

    public static final String ANNOTATION = "trireme.io/takeover-cause";

    /** Returns the cause of the present term; empty if the Lease was new, released or expired. */
    public static Optional<TakeoverCause> find(Lease lease) {
        return Optional.ofNullable(lease.getMetadata().getAnnotations())
                .map(annotations -> annotations.get(ANNOTATION))
                .flatMap(value -> find(value, LeaseRecords.holder(lease)));
    }

    /** Like {@link #find(Lease)}, from the annotation's value and {@code spec.holderIdentity}. */
    public static Optional<TakeoverCause> find(String annotation, String holderIdentity) {
        return Arrays.stream(values())
                .filter(cause -> cause.annotation(holderIdentity).equals(annotation))
                .findFirst();
    }

    String annotation(String holderIdentity) {
        return name().toLowerCase(Locale.ROOT) + "/" + holderIdentity;
    }
}
