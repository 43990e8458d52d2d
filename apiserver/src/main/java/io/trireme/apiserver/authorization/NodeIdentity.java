package io.trireme.apiserver.authorization;

import io.trireme.apiserver.User;

import java.util.Optional;

/** A node is a user {@code system:node:NAME} in the group {@code system:nodes}. */
public final class NodeIdentity {
    public static final String USER_PREFIX = "system:node:";

    private NodeIdentity() {}

    /** The node's name, which is empty for the malformed user {@code system:node:}. */
    public static Optional<String> findName(User user) {
        return user.name().startsWith(USER_PREFIX) && user.in(User.NODES)
                ? Optional.of(user.name().substring(USER_PREFIX.length()))
                : Optional.empty();
    }
}
