package io.trireme.node.kubelet.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.re2j.PatternSyntaxException;

import io.trireme.api.text.GoPattern;
import io.trireme.api.text.GoText;
import io.trireme.apiserver.QueryParameters;

import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The validated parameters of {@code /logs/?query=} (KEP-2258): one file, or services with filters.
 *
 * @param filters arguments of journalctl. Each value is joined to its option, so none can be read
 *     as another option
 */
record NodeLogQuery(Optional<String> file, List<String> services, List<String> filters) {
    private static final List<String> FILTERS =
            List.of("sinceTime", "untilTime", "tailLines", "boot", "pattern");
    private static final int SERVICES_MAX = 4;
    private static final int TAIL_LINES_MAX = 100_000;
    private static final int MALFORMED = 400;
    private static final int UNACCEPTABLE = 406;

    /** A parameter that cannot be used, with the kubelet's status code for it. */
    static final class InvalidException extends Exception {
        private static final long serialVersionUID = 1;
        final int status;

        InvalidException(int status, String name, Object value, String why) {
            super(
                    "%s: Invalid value: %s: %s"
                            .formatted(name, GoText.quoted(value.toString()), why));
            this.status = status;
        }
    }

    static boolean isIn(QueryParameters query) {
        return query.has("query") || FILTERS.stream().anyMatch(name -> !query.text(name).isEmpty());
    }

    static NodeLogQuery parse(QueryParameters query) throws InvalidException {
        var names = query.all("query").stream().filter(name -> !name.isBlank()).toList();
        if (names.isEmpty()) {
            throw new InvalidException(
                    query.has("query") ? MALFORMED : UNACCEPTABLE, "query", "", "cannot be empty");
        }
        List<String> filters = filters(query);
        if (names.stream().anyMatch(name -> name.contains("/") || name.contains("\\"))) {
            require(
                    names.size() == 1,
                    "query",
                    names,
                    "cannot specify a file with another file or a service");
            require(filters.isEmpty(), "query", names, "cannot specify file with options");
            return new NodeLogQuery(Optional.of(names.getFirst()), List.of(), filters);
        }
        require(
                names.size() <= SERVICES_MAX,
                "query",
                names,
                "must have at most " + SERVICES_MAX + " items");
        for (String name : names) {
            require(
                    name.matches("[a-zA-Z0-9_.:@-]{1,256}"),
                    "query",
                    name,
                    "input contains unsupported characters, or more than 256");
        }
        return new NodeLogQuery(Optional.empty(), names, filters);
    }

    private static List<String> filters(QueryParameters query) throws InvalidException {
        Optional<Long> since = find(query, "sinceTime", NodeLogQuery::epochSeconds);
        Optional<Long> until = find(query, "untilTime", NodeLogQuery::epochSeconds);
        Optional<Long> lines = find(query, "tailLines", Long::valueOf);
        Optional<Long> boot = find(query, "boot", Long::valueOf);
        require(
                since.orElse(0L) <= until.orElse(Long.MAX_VALUE),
                "untilTime",
                query.text("untilTime"),
                "must be after `sinceTime`");
        long count = lines.orElse(0L);
        require(
                count >= 0 && count <= TAIL_LINES_MAX,
                "tailLines",
                count,
                "must be between 0 and " + TAIL_LINES_MAX + ", inclusive");
        require(boot.orElse(0L) <= 0, "boot", query.text("boot"), "must be less than 1");
        String pattern = query.text("pattern");
        try {
            var _ = GoPattern.compile(pattern);
        } catch (PatternSyntaxException e) {
            throw new InvalidException(UNACCEPTABLE, "pattern", pattern, e.getMessage());
        }

        var filters = new ArrayList<String>();
        since.ifPresent(seconds -> filters.add("--since=@" + seconds));
        until.ifPresent(seconds -> filters.add("--until=@" + seconds));
        lines.ifPresent(last -> filters.addAll(List.of("--pager-end", "--lines=" + last)));
        boot.ifPresent(offset -> filters.add("--boot=" + offset));
        if (!pattern.isEmpty()) {
            filters.add("--grep=" + escaped(pattern));
        }
        return filters;
    }

    /** journalctl matches bytes, and without a locale the JVM passes only ASCII in arguments. */
    private static String escaped(String pattern) {
        var ascii = new StringBuilder();
        for (byte one : pattern.getBytes(UTF_8)) {
            ascii.append(one > 0 ? Character.toString(one) : "\\x%02x".formatted(one));
        }
        return ascii.toString();
    }

    private static long epochSeconds(String time) {
        return Math.max(0, OffsetDateTime.parse(time).toEpochSecond());
    }

    private static Optional<Long> find(
            QueryParameters query, String name, Function<String, Long> parser)
            throws InvalidException {
        try {
            return query.first(name).filter(text -> !text.isEmpty()).map(parser);
        } catch (DateTimeParseException _) {
            throw new InvalidException(MALFORMED, name, query.text(name), "invalid time format");
        } catch (NumberFormatException _) {
            throw new InvalidException(MALFORMED, name, query.text(name), "must be a whole number");
        }
    }

    private static void require(boolean valid, String name, Object value, String why)
            throws InvalidException {
        if (!valid) {
            throw new InvalidException(UNACCEPTABLE, name, value, why);
        }
    }
}
