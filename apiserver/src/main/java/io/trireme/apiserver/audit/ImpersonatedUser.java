package io.trireme.apiserver.audit;

import io.trireme.apiserver.User;

/**
 * The user that a caller acts as.
 *
 * @param constraint the verb of the constrained mode that allowed it, such as {@code
 *     impersonate:user-info}; empty for the verb {@code impersonate}
 */
public record ImpersonatedUser(User user, String constraint) {}
