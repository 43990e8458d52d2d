package io.trireme.apiserver;

import io.trireme.apiserver.AcceptHeader.MediaRange;

import java.util.Set;

/**
 * Whether JSON goes out laid out for people: to those who ask for it, and to browsers, curl and
 * Wget, as in Kubernetes. Watches never do.
 */
public final class PrettyPrint {
    /** What Go's {@code strconv.ParseBool} takes for true. */
    private static final Set<String> TRUE = Set.of("1", "t", "T", "true", "TRUE", "True");

    private PrettyPrint() {}

    /** The query decides if it says something, else the client's name. */
    public static boolean wanted(ApiRequest request) {
        String asked = request.query().text("pretty");
        if (!asked.isEmpty()) {
            return TRUE.contains(asked);
        }
        String agent = request.headers().first("User-Agent").orElse("");
        return agent.startsWith("curl")
                || agent.startsWith("Wget")
                || agent.startsWith("Mozilla/5.0");
    }

    /**
     * @param chosen the part of {@code Accept} that the answer goes by; it may ask, too
     */
    public static boolean wanted(ApiRequest request, MediaRange chosen) {
        return chosen.parameter("pretty").equals("1") || wanted(request);
    }
}
