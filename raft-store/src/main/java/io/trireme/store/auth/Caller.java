package io.trireme.store.auth;

import static java.util.Objects.requireNonNull;

import java.util.OptionalLong;

/** The identity of an etcd API caller. */
public sealed interface Caller {
    /**
     * The cluster's operator, identified by a certificate. It may do everything, with or without a
     * user.
     */
    record Operator() implements Caller {}

    /** An anonymous caller. */
    record Nobody() implements Caller {}

    /**
     * A caller that authenticated under this name.
     *
     * @param since the {@link AuthUser#since} of the presented password; empty for a certificate
     */
    record Named(String name, OptionalLong since) implements Caller {
        public Named {
            requireNonNull(name, "name");
            requireNonNull(since, "since");
        }
    }
}
