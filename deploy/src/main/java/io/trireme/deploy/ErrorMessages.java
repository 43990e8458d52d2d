package io.trireme.deploy;

import io.trireme.api.text.TerminalText;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.config.ConfigException;
import io.trireme.config.admin.RejectedException;
import io.trireme.node.linux.CommandException;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;

/** What people are told of an exception; the JDK's own messages are often a bare path. */
final class ErrorMessages {
    private ErrorMessages() {}

    /**
     * @return empty for what is no fault of the operator or the machine, but ours
     */
    static String of(Exception exception) {
        // A server's message can quote an object's fields, or a tenant's webhook.
        return TerminalText.printableLines(messageOf(exception));
    }

    private static String messageOf(Exception exception) {
        return switch (exception) {
            case ConfigException wrong -> wrong.getMessage();
            case RejectedException rejected -> rejected.getMessage();
            case UncheckedIOException wrapped -> of(wrapped.getCause());
            case CommandException failed -> failed.getMessage();
            case ApiClientException failed -> failed.getMessage();
            case ApiUnreachableException failed -> failed.getMessage();
            case AccessDeniedException denied ->
                    denied.getFile()
                            + ": permission denied; run it as the owner, or use another directory";
            case NoSuchFileException missing -> missing.getFile() + " does not exist";
            case FileAlreadyExistsException other ->
                    other.getFile() + " exists but is not a directory";
            case FileSystemException failed ->
                    failed.getFile()
                            + ": "
                            + (failed.getReason() == null ? "cannot be used" : failed.getReason());
            case IOException failed when failed.getMessage() != null -> failed.getMessage();
            default -> "";
        };
    }
}
