package io.trireme.scheduler.plugins.dynamicresources;

/** A reason why a pod's claims cannot be allocated on any node. */
final class ClaimException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ClaimException(String message) {
        super(message, null, false, false);
    }
}
