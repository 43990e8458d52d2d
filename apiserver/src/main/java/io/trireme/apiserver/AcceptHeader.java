package io.trireme.apiserver;

import static java.util.stream.Collectors.toUnmodifiableMap;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The media types a client accepts, the most wanted first; of those wanted alike the precise ones,
 * then as they were sent. As in Kubernetes a quality only orders: 0 comes last, and so does one
 * that is no number.
 */
public final class AcceptHeader {
    private static final String ANYTHING = "*/*";

    /** Of a client that says nothing. */
    private static final AcceptHeader ALL =
            new AcceptHeader(List.of(new MediaRange(ANYTHING, Map.of(), 1)));

    /** What client libraries send with nearly every request, parsed once. */
    private static final Map<String, AcceptHeader> COMMON =
            Stream.of(
                            "application/json",
                            "application/json, */*",
                            "application/vnd.kubernetes.protobuf, */*",
                            "application/vnd.kubernetes.protobuf,application/json")
                    .collect(toUnmodifiableMap(text -> text, AcceptHeader::parseAll));

    private final List<MediaRange> ranges;

    /**
     * A type with its parameters other than q.
     *
     * @param type in small letters, such as {@code application/json}, {@code application/*} or
     *     {@code *}{@code /*}
     */
    public record MediaRange(String type, Map<String, String> parameters, double quality) {
        /** Empty if it is not there. */
        public String parameter(String name) {
            return parameters.getOrDefault(name, "");
        }

        /** How many of the type's two parts are open. */
        private int openParts() {
            return type.equals(ANYTHING) ? 2 : type.endsWith("/*") ? 1 : 0;
        }

        private boolean takes(String precise) {
            return type.equals(precise)
                    || type.equals(ANYTHING)
                    || type.equals(precise.substring(0, precise.indexOf('/')) + "/*");
        }
    }

    private AcceptHeader(List<MediaRange> ranges) {
        this.ranges = ranges;
    }

    /** Leaves out what is no media type; nothing may be left. */
    public static AcceptHeader of(HttpHeaders headers) {
        String sent = String.join(",", headers.all("Accept"));
        if (sent.isBlank()) {
            return ALL;
        }
        AcceptHeader common = COMMON.get(sent);
        return common != null ? common : parseAll(sent);
    }

    private static AcceptHeader parseAll(String sent) {
        var ranges = new ArrayList<MediaRange>();
        for (String one : sent.split(",", -1)) {
            parse(one).ifPresent(ranges::add);
        }
        ranges.sort(
                Comparator.comparingDouble(MediaRange::quality)
                        .reversed()
                        .thenComparingInt(MediaRange::openParts));
        return new AcceptHeader(List.copyOf(ranges));
    }

    private static Optional<MediaRange> parse(String text) {
        var words = text.split(";", -1);
        String type = words[0].strip().toLowerCase(Locale.ROOT);
        if (type.equals("*")) {
            type = ANYTHING;
        }
        if (type.indexOf('/') < 0) {
            return Optional.empty();
        }
        var parameters = new TreeMap<String, String>();
        double quality = 1;
        for (int i = 1; i < words.length; i++) {
            int equals = words[i].indexOf('=');
            if (equals < 0) {
                continue;
            }
            String name = words[i].substring(0, equals).strip();
            String value = words[i].substring(equals + 1).strip();
            if (name.equals("q")) {
                quality = quality(value);
            } else {
                parameters.put(name, value);
            }
        }
        return Optional.of(new MediaRange(type, parameters, quality));
    }

    private static double quality(String text) {
        try {
            return Double.parseDouble(text);
        } catch (NumberFormatException _) {
            return 0;
        }
    }

    public List<MediaRange> ranges() {
        return ranges;
    }

    /** The first of these types that the most wanted range takes, whatever its parameters. */
    public Optional<String> firstOf(String... types) {
        for (var range : ranges) {
            for (String type : types) {
                if (range.takes(type)) {
                    return Optional.of(type);
                }
            }
        }
        return Optional.empty();
    }

    public static ApiStatusException notAcceptable() {
        return new ApiStatusException(
                new ApiStatus(
                        406,
                        "NotAcceptable",
                        "only the following media types are accepted: application/json,"
                                + " application/yaml, application/vnd.kubernetes.protobuf",
                        Optional.empty()));
    }

    /**
     * Rejects with 406 a client that accepts only a Table, for responses that have no such form.
     */
    public void requireMoreThanTables() {
        if (!ranges.isEmpty()
                && ranges.stream().allMatch(range -> range.parameter("as").equals("Table"))) {
            throw notAcceptable();
        }
    }
}
