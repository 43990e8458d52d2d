package io.trireme.benchmarks.load;

/** A benchmark was given an argument that it cannot use. The message is for the user. */
public final class BadArgumentException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    public BadArgumentException(String message) {
        super(message);
    }
}
