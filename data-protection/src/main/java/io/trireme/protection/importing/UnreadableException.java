package io.trireme.protection.importing;

/** One value cannot be imported. The message is a heading of the report, and quotes no value. */
final class UnreadableException extends Exception {
    private static final long serialVersionUID = 1L;

    UnreadableException(String reason) {
        super(reason, null, false, false);
    }
}
