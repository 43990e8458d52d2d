package io.trireme.controllers.horizontalpodautoscaler;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.fabric8.kubernetes.api.model.LabelSelector;
import io.trireme.api.quantity.Quantity;
import io.trireme.api.status.ApiStatus;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiResponse;
import io.trireme.client.json.ObjectCodec;
import io.trireme.client.json.StatusReader;

import tools.jackson.databind.JsonNode;

import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Asks a metrics API for a list.
 *
 * @param api as Kubernetes' messages call it
 */
record MetricsCall(ApiClient client, String api) {
    MetricsCall {
        requireNonNull(client, "client");
        requireNonNull(api, "api");
    }

    /** The items, or why there are none. */
    sealed interface Answer {
        /** At least one. */
        record Items(List<JsonNode> items) implements Answer {}

        record Refused(Reading.Failed failure) implements Answer {}
    }

    /**
     * @param selectors query parameters; an empty one is left out
     * @param resource as messages name it
     */
    Answer get(String path, Map<String, String> selectors, String resource)
            throws InterruptedException {
        ApiResponse response = client.call(ApiCall.get(path + query(new TreeMap<>(selectors))));
        if (!response.success()) {
            return new Answer.Refused(failed(refusal(response, resource)));
        }
        List<JsonNode> items = new ArrayList<>();
        ObjectCodec.read(response.body(), JsonNode.class).path("items").forEach(items::add);
        return items.isEmpty()
                ? new Answer.Refused(new Reading.Failed("no metrics returned from " + api))
                : new Answer.Items(items);
    }

    private static String query(SortedMap<String, String> selectors) {
        var query = new StringBuilder();
        selectors.forEach((name, value) -> {
            if (!value.isEmpty()) {
                query.append(query.isEmpty() ? '?' : '&')
                        .append(name)
                        .append('=')
                        .append(encode(value));
            }
        });
        return query.toString();
    }

    /** A server without words of its own is quoted as Kubernetes' clients do it. */
    private static String refusal(ApiResponse response, String resource) {
        ApiStatus status =
                StatusReader.read(response.status(), response.headers(), response.body());
        if (!status.reason().isEmpty()) {
            return status.message();
        }
        String what =
                switch (response.status()) {
                    case 404 -> "the server could not find the requested resource";
                    case 503 -> "the server is currently unable to handle the request";
                    default -> "the server responded with the status code " + response.status();
                };
        return what + " (get " + resource + ")";
    }

    Reading.Failed failed(String why) {
        return new Reading.Failed("unable to fetch metrics from " + api + ": " + why);
    }

    /** The value of an item, in thousandths. */
    static long value(JsonNode item) {
        return Quantity.parse(item.path("value").asString("")).milliValue();
    }

    /** A selector as a query says it; empty if there is none. */
    static String text(LabelSelector selector) {
        return selector == null
                ? ""
                : io.trireme.api.selector.LabelSelector.of(ObjectCodec.toTree(selector)).toString();
    }

    static String encode(String part) {
        return URLEncoder.encode(part, UTF_8).replace("+", "%20");
    }
}
