package io.trireme.node.cri;

/** A failed call to the container runtime. The message has the form that Kubernetes' Events use. */
public final class CriException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The gRPC status codes that callers distinguish. */
    public enum Kind {
        NOT_FOUND,
        UNIMPLEMENTED,
        DEADLINE_EXCEEDED,
        /** The response is above the message size limit of either side. */
        RESOURCE_EXHAUSTED,
        /** The runtime is stopped or restarting. */
        UNAVAILABLE,
        OTHER
    }

    private final Kind kind;
    private final String description;

    /**
     * @param code the gRPC status code as Go prints it, such as {@code NotFound}
     */
    public CriException(Kind kind, String code, String description) {
        super("rpc error: code = " + code + " desc = " + description);
        this.kind = kind;
        this.description = description;
    }

    public Kind kind() {
        return kind;
    }

    /** The runtime's own text, without the status code. */
    public String description() {
        return description;
    }
}
