package io.trireme.node.kubelet.plugin;

import static java.util.Objects.requireNonNullElse;

import io.grpc.Status;

import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A failed call to a plugin. The message has the form of Go's gRPC errors. */
public final class PluginException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Status.Code code;

    PluginException(Status status) {
        super("rpc error: code = " + camelCase(status.getCode()) + " desc = " + describe(status));
        this.code = status.getCode();
    }

    public Status.Code code() {
        return code;
    }

    private static String describe(Status status) {
        return status.getCause() == null
                ? requireNonNullElse(status.getDescription(), "")
                : status.getDescription() + ": " + status.getCause().getMessage();
    }

    private static String camelCase(Status.Code code) {
        return Stream.of(code.name().split("_", -1))
                .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
                .collect(Collectors.joining());
    }
}
