package io.trireme.protection.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.QueryParameters;
import io.trireme.protection.archive.ChangeHistory;

import java.net.URLEncoder;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;

/**
 * The parameters of the history route. An empty text means all.
 *
 * @param user only changes that this user made or impersonated
 * @param deleted whether a list shows only deletions
 * @param all whether versions include the status and the other fields that the cluster maintains
 * @param limit how many of the newest versions or objects are returned
 */
public record HistoryQuery(
        String kind,
        String namespace,
        String name,
        Instant since,
        Instant until,
        String user,
        boolean deleted,
        boolean all,
        int limit) {
    public static final int LIMIT_DEFAULT = 50;
    public static final int LIMIT_MAX = 10_000;

    /** A query for the changes of all users up to now. */
    public HistoryQuery(
            String kind,
            String namespace,
            String name,
            Instant since,
            boolean deleted,
            boolean all,
            int limit) {
        this(kind, namespace, name, since, Instant.MAX, "", deleted, all, limit);
    }

    /** A query that only names an object. */
    public static HistoryQuery of(String kind, String namespace, String name) {
        return new HistoryQuery(kind, namespace, name, Instant.EPOCH, false, false, 1);
    }

    boolean selects(ChangeHistory.Change change) {
        return !change.time().isAfter(until) && (user.isEmpty() || change.author().involves(user));
    }

    /**
     * @throws ApiStatusException 400 naming the invalid parameter
     */
    static HistoryQuery parse(QueryParameters query) {
        for (String parameter : List.of("namespace", "name")) {
            if (query.text(parameter).contains("/")) {
                throw invalid(parameter + " may not contain '/'");
            }
        }
        if (query.text("kind").isEmpty() && !query.text("name").isEmpty()) {
            throw invalid("a name needs a kind");
        }
        long limit = number(query, "limit", LIMIT_DEFAULT);
        if (limit < 1 || limit > LIMIT_MAX) {
            throw invalid("limit must be from 1 to " + LIMIT_MAX);
        }
        try {
            return new HistoryQuery(
                    query.text("kind"),
                    query.text("namespace"),
                    query.text("name"),
                    query.first("since").map(Instant::parse).orElse(Instant.EPOCH),
                    query.first("until").map(Instant::parse).orElse(Instant.MAX),
                    query.text("user"),
                    query.flag("deleted"),
                    query.flag("all"),
                    (int) limit);
        } catch (DateTimeParseException _) {
            throw invalid("since and until must be RFC 3339 times");
        }
    }

    static long number(QueryParameters query, String name, long preset) {
        String text = query.first(name).orElse(Long.toString(preset));
        if (!text.matches("[0-9]{1,18}")) {
            throw invalid(name + " must be a number that is not negative");
        }
        return Long.parseLong(text);
    }

    private static ApiStatusException invalid(String problem) {
        return new ApiStatusException(ApiStatus.badRequest(problem));
    }

    String encoded() {
        return "kind=%s&namespace=%s&name=%s&since=%s&until=%s&user=%s&deleted=%b&all=%b&limit="
                        .formatted(
                                URLEncoder.encode(kind, UTF_8),
                                URLEncoder.encode(namespace, UTF_8),
                                URLEncoder.encode(name, UTF_8),
                                URLEncoder.encode(since.toString(), UTF_8),
                                URLEncoder.encode(until.toString(), UTF_8),
                                URLEncoder.encode(user, UTF_8),
                                deleted,
                                all)
                + limit;
    }
}
