package io.trireme.store.etcd;

import io.grpc.StatusRuntimeException;

import java.io.IOException;
import java.net.ConnectException;
import java.util.Objects;

/** A failed call of {@link MembersClient}, with what the failure proves. */
public final class MemberCallException extends IOException {
    private static final long serialVersionUID = 1L;

    /** What is known after the failure. */
    public enum Kind {
        /** Nothing listens at the address. */
        NOT_RUNNING,
        /** The member responded that it cannot reach a leader. */
        NO_LEADER,
        /** The member rejected the request, and changed nothing. */
        REJECTED,
        /** The member's build does not have this call. */
        UNSUPPORTED,
        /** A timeout or a broken connection: the member may be healthy, and a change made. */
        UNKNOWN
    }

    private final Kind kind;

    MemberCallException(String message, StatusRuntimeException cause) {
        super(message, cause);
        this.kind = classify(cause);
    }

    public Kind kind() {
        return kind;
    }

    private static Kind classify(StatusRuntimeException failure) {
        String description = Objects.toString(failure.getStatus().getDescription(), "");
        return switch (failure.getStatus().getCode()) {
            case UNIMPLEMENTED -> Kind.UNSUPPORTED;
            case UNAVAILABLE ->
                    switch (description) {
                        case "etcdserver: no leader" -> Kind.NO_LEADER;
                        case "etcdserver: unhealthy cluster" -> Kind.REJECTED;
                        default -> isRefused(failure.getCause()) ? Kind.NOT_RUNNING : Kind.UNKNOWN;
                    };
            case DEADLINE_EXCEEDED, CANCELLED, UNKNOWN, INTERNAL -> Kind.UNKNOWN;
            default -> Kind.REJECTED;
        };
    }

    /** Netty's connect timeout is a {@link ConnectException} too. */
    private static boolean isRefused(Throwable cause) {
        return cause instanceof ConnectException
                && Objects.toString(cause.getMessage(), "").contains("Connection refused");
    }
}
