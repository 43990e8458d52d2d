package io.trireme.api.cel;

import io.trireme.api.names.Url;
import io.trireme.api.names.UrlFormatException;

import java.util.ArrayList;
import java.util.Map;

/** Kubernetes' functions on URLs (KEP-2876). */
final class UrlLibrary {
    private UrlLibrary() {}

    static void register(Map<String, Implementation> into) {
        into.put("string_to_url", (args, _) -> url((String) args[0]));
        into.put("is_url_string", (args, _) -> Url.isRequestUri((String) args[0]));
        into.put("url_get_scheme", (args, _) -> ((Url) args[0]).scheme());
        into.put("url_get_host", (args, _) -> ((Url) args[0]).host());
        into.put("url_get_hostname", (args, _) -> ((Url) args[0]).hostname());
        into.put("url_get_port", (args, _) -> ((Url) args[0]).port());
        into.put("url_get_escaped_path", (args, _) -> ((Url) args[0]).path());
        into.put("url_get_query", (args, _) -> query((Url) args[0]));
    }

    private static Object url(String text) {
        try {
            // The first parse rejects relative URLs; only the second splits off a fragment.
            Url.parseRequestUri(text);
            return Url.parse(text);
        } catch (UrlFormatException e) {
            return new Fault("URL parse error during conversion from string: " + e.getMessage());
        }
    }

    private static EntryMap query(Url url) {
        var query = new EntryMap();
        url.parameters()
                .forEach((key, values) ->
                        query.insert(key, new ElementList(new ArrayList<Object>(values))));
        return query;
    }
}
