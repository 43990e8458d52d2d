package io.trireme.store.auth;

import static java.util.Objects.requireNonNull;

import io.trireme.store.Bytes;

import java.util.Optional;

/** A change of users, roles, or whether authentication is enabled. */
public sealed interface AuthChange {
    /** Enables authentication; does nothing if it is enabled. */
    record Enable() implements AuthChange {}

    /** Disables authentication and invalidates all tokens; does nothing if it is disabled. */
    record Disable() implements AuthChange {}

    /**
     * Sets the token signing key, unless there is one. It does not change users and takes no
     * revision.
     */
    record OfferTokenKey(Bytes key) implements AuthChange {
        public OfferTokenKey {
            requireNonNull(key, "key");
        }
    }

    /**
     * @param passwordHash empty for a user without a password
     */
    record AddUser(String name, Optional<Bytes> passwordHash) implements AuthChange {
        public AddUser {
            requireNonNull(name, "name");
            requireHash(passwordHash);
        }
    }

    record DeleteUser(String name) implements AuthChange {}

    /**
     * Changes a password and invalidates the user's tokens. As in etcd, a user without a password
     * does not get one.
     */
    record ChangePassword(String name, Bytes passwordHash) implements AuthChange {
        public ChangePassword {
            requireNonNull(name, "name");
            requireHash(Optional.of(passwordHash));
        }
    }

    record GrantRole(String user, String role) implements AuthChange {}

    record RevokeRole(String user, String role) implements AuthChange {}

    record AddRole(String name) implements AuthChange {}

    /** Deletes a role and revokes it from all users. */
    record DeleteRole(String name) implements AuthChange {}

    record GrantPermission(String role, Permission permission) implements AuthChange {}

    /**
     * @param rangeEnd as in {@link Permission}
     */
    record RevokePermission(String role, Bytes key, Bytes rangeEnd) implements AuthChange {}

    private static void requireHash(Optional<Bytes> hash) {
        if (hash.map(Bytes::sizeBytes).orElse(0) > AuthLimits.HASH_BYTES_MAX) {
            throw new IllegalArgumentException("the password hash is too long");
        }
    }
}
