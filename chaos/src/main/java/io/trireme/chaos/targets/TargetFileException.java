package io.trireme.chaos.targets;

/** A mistake in a target file. The message names the file and the key. */
public final class TargetFileException extends RuntimeException {
    TargetFileException(String message) {
        super(message);
    }
}
