package io.trireme.chaostests.etcd;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.trireme.chaostests.revisions.StoreCall.Failure;

import java.util.Map;
import java.util.Set;

/** What a failed call says of its outcome. */
final class Failures {
    /** The errors after which nothing was applied. */
    private static final Map<String, Failure> DEFINITE =
            Map.of(
                    "etcdserver: no leader",
                    Failure.REFUSED,
                    "etcdserver: too many requests",
                    Failure.REFUSED,
                    "etcdserver: mvcc: database space exceeded",
                    Failure.REFUSED,
                    "etcdserver: mvcc: required revision has been compacted",
                    Failure.COMPACTED,
                    "etcdserver: mvcc: required revision is a future revision",
                    Failure.FUTURE_REVISION,
                    "etcdserver: requested lease not found",
                    Failure.LEASE_NOT_FOUND);

    private static final Set<Status.Code> UNEXPECTED =
            Set.of(
                    Status.Code.INVALID_ARGUMENT,
                    Status.Code.NOT_FOUND,
                    Status.Code.ALREADY_EXISTS,
                    Status.Code.PERMISSION_DENIED,
                    Status.Code.FAILED_PRECONDITION,
                    Status.Code.OUT_OF_RANGE,
                    Status.Code.UNIMPLEMENTED,
                    Status.Code.UNAUTHENTICATED);

    private Failures() {}

    /**
     * The outcome of a call that was sent.
     *
     * @throws IllegalStateException if no fault explains the failure
     */
    static Failure outcome(StatusRuntimeException failure) {
        var outcome =
                DEFINITE.getOrDefault(
                        String.valueOf(failure.getStatus().getDescription()), Failure.UNKNOWN);
        if (outcome == Failure.UNKNOWN && UNEXPECTED.contains(failure.getStatus().getCode())) {
            throw new IllegalStateException("no fault explains this", failure);
        }
        return outcome;
    }

    /** The failure's kind, for counting: the code and the first words. */
    static String words(StatusRuntimeException failure) {
        String description = String.valueOf(failure.getStatus().getDescription());
        // Netty and gRPC name addresses, times and streams behind these.
        String first = description.lines().findFirst().orElse("").split("[0-9@/\\[]", 2)[0].strip();
        return failure.getStatus().getCode() + " " + first;
    }
}
