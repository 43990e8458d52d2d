package io.trireme.apiserver.rbac;

import static java.util.Objects.requireNonNull;

/**
 * The result of an authorizer: allow, deny, or no opinion, which is neither.
 *
 * @param denied whether the request is rejected without asking later authorizers
 * @param reason the explanation for the caller; may be empty
 * @param error why an authorizer could not decide; empty if all could
 */
public record Decision(boolean allowed, boolean denied, String reason, String error) {
    public static final Decision ALLOW = new Decision(true, "");
    public static final Decision NO_OPINION = noOpinion("");

    public Decision {
        requireNonNull(reason, "reason");
        requireNonNull(error, "error");
        if (allowed && denied) {
            throw new IllegalArgumentException("a decision cannot both allow and deny");
        }
    }

    /** Allows, or has no opinion. */
    public Decision(boolean allowed, String reason) {
        this(allowed, false, reason, "");
    }

    public static Decision noOpinion(String reason) {
        return new Decision(false, reason);
    }

    public static Decision deny(String reason) {
        return new Decision(false, true, reason, "");
    }

    public Decision withError(String message) {
        return new Decision(allowed, denied, reason, message);
    }
}
