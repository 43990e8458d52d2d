package io.trireme.client;

import static java.util.Objects.requireNonNull;

/**
 * A fencing token for one term of a Lease. Once the Lease has another holder, a compare in the
 * store's transaction rejects writes that carry it with a conflict.
 *
 * @param token the resourceVersion of the write that began the term
 */
public record Fence(String namespace, String lease, String token) {
    /** The request header that carries a fence, in lower case like all header names here. */
    public static final String HEADER = "trireme-fence";

    public Fence {
        requireNonNull(namespace, "namespace");
        requireNonNull(lease, "lease");
        if (token.isEmpty() || !token.chars().allMatch(c -> c >= '0' && c <= '9')) {
            throw new IllegalArgumentException("fence token is not a resourceVersion: " + token);
        }
    }

    static Fence ofHeader(String value) {
        int slash = value.indexOf('/');
        int semicolon = value.lastIndexOf(';');
        return new Fence(
                value.substring(0, slash),
                value.substring(slash + 1, semicolon),
                value.substring(semicolon + 1));
    }

    /** The revision at which the term began. All writes of earlier leaders are older. */
    public long begin() {
        return Long.parseLong(token);
    }

    public String headerValue() {
        return namespace + "/" + lease + ";" + token;
    }
}
