package io.trireme.store.etcd;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/**
 * etcd's errors about locks and elections. It has no codes for them, so its clients tell them apart
 * by their words alone. Errors of the store keep the codes that they have in all other calls, where
 * etcd says UNKNOWN here.
 */
final class MutexErrors {
    private MutexErrors() {}

    static StatusRuntimeException notLeader() {
        return error("election: not leader");
    }

    static StatusRuntimeException noLeader() {
        return error("election: no leader");
    }

    static StatusRuntimeException leaderMissing() {
        return error("\"leader\" field must be provided");
    }

    /** For elections the words are Trireme's: etcd lets somebody lead whose session is over. */
    static StatusRuntimeException sessionExpired(EtcdMutex.Kind kind) {
        return error(
                switch (kind) {
                    case LOCK -> "mutex: session is expired";
                    case ELECTION -> "election: session is expired";
                });
    }

    private static StatusRuntimeException error(String words) {
        return Status.UNKNOWN.withDescription(words).asRuntimeException();
    }
}
