package io.trireme.client;

import static java.util.Objects.requireNonNull;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * One request to the API server.
 *
 * @param pathAndQuery begins with a slash; already percent-encoded
 * @param headers names in lower case
 * @param body must not be modified; empty for none
 */
@SuppressWarnings("ArrayRecordComponent") // Compared by no one; a copy per request would cost.
public record ApiCall(
        String method, String pathAndQuery, SortedMap<String, String> headers, byte[] body) {
    private static final byte[] NO_BODY = {};

    /** The requests whose work grows with users' content, and that no flow control admits. */
    private static final Pattern COSTLY =
            Pattern.compile("GET /trireme/v1/(history|explain/).*|POST /trireme/v1/addons(/plan)?");

    public ApiCall {
        requireNonNull(method, "method");
        requireNonNull(body, "body");
        if (!pathAndQuery.startsWith("/")) {
            throw new IllegalArgumentException("path without leading slash: " + pathAndQuery);
        }
        headers = Collections.unmodifiableSortedMap(new TreeMap<>(headers));
    }

    public static ApiCall get(String pathAndQuery) {
        return new ApiCall(
                "GET", pathAndQuery, new TreeMap<>(Map.of("accept", "application/json")), NO_BODY);
    }

    /** This call with one header set. */
    public ApiCall withHeader(String name, String value) {
        var more = new TreeMap<>(headers);
        more.put(name, value);
        return new ApiCall(method, pathAndQuery, more, body);
    }

    /**
     * Returns whether the call may be the reason why a server does not respond. All servers hold
     * the same data and run the same code, so it must not be sent to the next.
     */
    public boolean costly() {
        return COSTLY.matcher(method + " " + pathAndQuery).matches();
    }

    /** Returns whether the call changes nothing. */
    public boolean readOnly() {
        return method.equals("GET") || method.equals("HEAD") || method.equals("OPTIONS");
    }
}
