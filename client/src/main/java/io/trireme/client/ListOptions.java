package io.trireme.client;

import static java.util.Objects.requireNonNull;

import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The options of a list; an empty string or 0 omits a parameter.
 *
 * @param limit objects per page; 0 for no limit
 */
public record ListOptions(
        String labelSelector, String fieldSelector, int limit, String continueToken) {
    public static final ListOptions ALL = new ListOptions("", "", 0, "");

    public ListOptions {
        requireNonNull(labelSelector, "labelSelector");
        requireNonNull(fieldSelector, "fieldSelector");
        requireNonNull(continueToken, "continueToken");
        if (limit < 0) {
            throw new IllegalArgumentException("limit " + limit);
        }
    }

    public static ListOptions labels(String selector) {
        return new ListOptions(selector, "", 0, "");
    }

    public ListOptions withPage(int limit, String continueToken) {
        return new ListOptions(labelSelector, fieldSelector, limit, continueToken);
    }

    SortedMap<String, String> query() {
        var query = new TreeMap<String, String>();
        putIfSet(query, "labelSelector", labelSelector);
        putIfSet(query, "fieldSelector", fieldSelector);
        putIfSet(query, "limit", limit == 0 ? "" : Integer.toString(limit));
        putIfSet(query, "continue", continueToken);
        return query;
    }

    private static void putIfSet(SortedMap<String, String> query, String name, String value) {
        if (!value.isEmpty()) {
            query.put(name, value);
        }
    }
}
