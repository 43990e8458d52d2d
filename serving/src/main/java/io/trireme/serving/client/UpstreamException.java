package io.trireme.serving.client;

/**
 * Another server did not answer. The message is in Go's words, which clients of Kubernetes know:
 * {@code dial tcp 127.0.0.1:10250: connect: connection refused}.
 */
public final class UpstreamException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** What went wrong. */
    public enum Reason {
        /** The address is not among the allowed ones. Nothing was sent anywhere. */
        NOT_ALLOWED,
        UNKNOWN_HOST,
        /** No connection: refused, no route, or no answer in time. */
        UNREACHABLE,
        /** The handshake failed, or the certificate is not the one that was asked for. */
        TLS,
        /** Too many connections to other servers are open. */
        TOO_MANY,
        /** The request was sent, and no reply came in time. */
        NO_REPLY,
        /** The connection broke before the reply's head was there. */
        BROKEN,
        /** The reply is not HTTP or is larger than its limit. */
        BAD_REPLY
    }

    private final Reason reason;

    public UpstreamException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    public UpstreamException(Reason reason, String message, Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    public static UpstreamException unknownHost(String host) {
        return new UpstreamException(
                Reason.UNKNOWN_HOST, "dial tcp: lookup " + host + ": no such host");
    }

    public Reason reason() {
        return reason;
    }
}
