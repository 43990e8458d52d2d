package io.trireme.node.kubelet.server;

import io.trireme.apiserver.QueryParameters;
import io.trireme.node.kubelet.logs.LogOptions;
import io.trireme.node.kubelet.logs.LogStream;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.EnumSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** The query of {@code /containerLogs}: the fields of PodLogOptions. */
record LogQuery(boolean follow, boolean previous, LogOptions options) {
    /**
     * @throws ApiStatusException 400 for a value that cannot be parsed, 422 for an invalid one
     */
    static LogQuery parse(QueryParameters query, Instant now) {
        var options =
                new LogOptions(
                        streams(query),
                        tailLines(query),
                        since(query, now),
                        query.flag("timestamps"),
                        number(query, "limitBytes", 1));
        return new LogQuery(query.flag("follow"), query.flag("previous"), options);
    }

    private static Set<LogStream> streams(QueryParameters query) {
        return switch (query.text("stream")) {
            case "", "All" -> EnumSet.allOf(LogStream.class);
            case "Stdout" -> EnumSet.of(LogStream.STDOUT);
            case "Stderr" -> EnumSet.of(LogStream.STDERR);
            default -> throw Rejections.of(422, "stream must be All, Stdout or Stderr");
        };
    }

    /** {@code tail} is the older name, and can also be {@code all}. */
    private static OptionalLong tailLines(QueryParameters query) {
        return switch (query.text("tail")) {
            case "" -> number(query, "tailLines", 0);
            case "all" -> OptionalLong.empty();
            default -> number(query, "tail", 0);
        };
    }

    private static Optional<Instant> since(QueryParameters query, Instant now) {
        var seconds = number(query, "sinceSeconds", 1);
        String time = query.text("sinceTime");
        if (seconds.isPresent()) {
            if (!time.isEmpty()) {
                throw Rejections.of(
                        422, "at most one of `sinceTime` or `sinceSeconds` may be specified");
            }
            return Optional.of(
                    now.minusSeconds(Math.min(seconds.getAsLong(), now.getEpochSecond())));
        }
        try {
            return time.isEmpty()
                    ? Optional.empty()
                    : Optional.of(OffsetDateTime.parse(time).toInstant());
        } catch (DateTimeParseException _) {
            throw Rejections.of(400, "sinceTime must be a time in RFC 3339 format");
        }
    }

    private static OptionalLong number(QueryParameters query, String name, long min) {
        String text = query.text(name);
        if (text.isEmpty()) {
            return OptionalLong.empty();
        }
        try {
            long value = Long.parseLong(text);
            if (value < min) {
                throw Rejections.of(422, name + " must be at least " + min);
            }
            return OptionalLong.of(value);
        } catch (NumberFormatException _) {
            throw Rejections.of(400, name + " must be an integer");
        }
    }
}
