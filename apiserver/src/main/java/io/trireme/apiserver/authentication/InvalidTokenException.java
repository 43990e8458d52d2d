package io.trireme.apiserver.authentication;

/** A JWT that does not authenticate. The message says why, and never contains the token. */
final class InvalidTokenException extends Exception {
    private static final long serialVersionUID = 1;

    InvalidTokenException(String message) {
        super(message);
    }

    /** The same failure, with the step in which it occurred. */
    InvalidTokenException during(String step) {
        return new InvalidTokenException(step + ": " + getMessage());
    }
}
