package io.trireme.apiserver.http;

import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** The server cannot start; the message is one sentence for the operator. */
public final class ServerStartException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public ServerStartException(String message, Throwable cause) {
        super(message, cause);
    }

    /** A configured file that is unreadable or invalid. */
    public static ServerStartException unusable(String what, Path file, Exception cause) {
        String reason =
                switch (cause) {
                    case NoSuchFileException _ -> "no such file or directory";
                    case AccessDeniedException _ -> "permission denied";
                    default -> cause.getMessage();
                };
        return new ServerStartException(
                "cannot use the " + what + " " + file + ": " + reason, cause);
    }
}
