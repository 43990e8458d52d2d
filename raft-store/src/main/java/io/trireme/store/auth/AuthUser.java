package io.trireme.store.auth;

import static java.util.Objects.requireNonNull;

import io.trireme.store.Bytes;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A user.
 *
 * @param passwordHash the hash that the etcd API computed; empty for a user who has no password and
 *     authenticates only by certificate
 * @param since the auth revision that created the user or set the password. Credentials from before
 *     it, for an older password or an earlier user of that name, are invalid
 * @param roles by name
 */
public record AuthUser(String name, Optional<Bytes> passwordHash, long since, List<String> roles) {
    public AuthUser {
        requireNonNull(name, "name");
        requireNonNull(passwordHash, "passwordHash");
        roles = List.copyOf(roles);
    }

    /** Returns whether the user has the role root, which permits everything. */
    public boolean root() {
        return roles.contains(AuthView.ROOT);
    }

    public AuthUser withPassword(Optional<Bytes> hash, long revision) {
        return new AuthUser(name, hash, revision, roles);
    }

    /** Returns a copy with the role added, keeping the roles sorted. */
    public AuthUser withRole(String role) {
        List<String> all = new ArrayList<>(roles);
        all.add(role);
        all.sort(null);
        return new AuthUser(name, passwordHash, since, all);
    }

    public AuthUser withoutRole(String role) {
        List<String> others = new ArrayList<>(roles);
        others.remove(role);
        return new AuthUser(name, passwordHash, since, others);
    }
}
