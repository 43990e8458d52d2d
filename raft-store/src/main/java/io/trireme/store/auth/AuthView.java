package io.trireme.store.auth;

import java.util.Optional;

/** Users and roles at one moment. */
public interface AuthView {
    /** The name of the role that permits everything, and of the user that must exist. */
    String ROOT = "root";

    /** Whether authentication is enabled. */
    boolean enabled();

    Optional<AuthUser> findUser(String name);

    /** A user's permissions from all of its roles. A role that does not exist grants nothing. */
    Grants grants(AuthUser user);
}
