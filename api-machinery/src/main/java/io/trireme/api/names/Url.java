package io.trireme.api.names;

import io.trireme.api.text.GoText;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A URL as Go's {@code net/url} parses it, which is how Kubernetes validates them. {@code
 * java.net.URI} accepts and rejects other texts.
 *
 * @param user the user information, as written
 * @param host with the port, unescaped
 * @param path escaped
 * @param query as written
 * @param fragment unescaped
 */
public record Url(
        String scheme,
        Optional<String> user,
        String host,
        String path,
        String query,
        String fragment) {
    private static final String PATH_MARKS = "-_.~$&+,/:;=@";
    private static final String WRITTEN_PATH_MARKS = PATH_MARKS + "!'()*[]%";
    private static final String USER_MARKS = "-._:~!$&'()*+,;=%@";

    /** Parses an absolute or relative URL, as {@code url.Parse} does. */
    public static Url parse(String text) throws UrlFormatException {
        int hash = text.indexOf('#');
        Url url = parse(hash < 0 ? text : text.substring(0, hash), false);
        try {
            String fragment = hash < 0 ? "" : PercentEncoding.decode(text.substring(hash + 1));
            return new Url(url.scheme, url.user, url.host, url.path, url.query, fragment);
        } catch (UrlFormatException e) {
            throw failure(text, e);
        }
    }

    /**
     * Parses an absolute URL or an absolute path, as {@code url.ParseRequestURI} does. A {@code #}
     * is an ordinary character.
     */
    public static Url parseRequestUri(String text) throws UrlFormatException {
        return parse(text, true);
    }

    public static boolean isRequestUri(String text) {
        try {
            parseRequestUri(text);
            return true;
        } catch (UrlFormatException _) {
            return false;
        }
    }

    private static Url parse(String text, boolean request) throws UrlFormatException {
        try {
            return split(text, request);
        } catch (UrlFormatException e) {
            throw failure(text, e);
        }
    }

    private static UrlFormatException failure(String text, UrlFormatException cause) {
        return new UrlFormatException("parse " + GoText.quoted(text) + ": " + cause.getMessage());
    }

    private static Url split(String text, boolean request) throws UrlFormatException {
        if (text.chars().anyMatch(c -> c < ' ' || c == 127)) {
            throw new UrlFormatException("net/url: invalid control character in URL");
        }
        if (text.isEmpty() && request) {
            throw new UrlFormatException("empty url");
        }
        String scheme = scheme(text);
        String[] parts = text.substring(scheme.isEmpty() ? 0 : scheme.length() + 1).split("\\?", 2);
        String rest = parts[0];
        String query = parts.length == 2 ? parts[1] : "";
        if (!rest.startsWith("/") && !text.equals("*")) {
            if (!scheme.isEmpty()) {
                // An opaque URL, such as mailto:someone.
                return new Url(scheme, Optional.empty(), "", "", query, "");
            }
            if (request) {
                throw new UrlFormatException("invalid URI for request");
            }
            if (rest.split("/", 2)[0].contains(":")) {
                throw new UrlFormatException("first path segment in URL cannot contain colon");
            }
        }
        if (!rest.startsWith("//") || (scheme.isEmpty() && (request || rest.startsWith("///")))) {
            return new Url(scheme, Optional.empty(), "", escapedPath(rest), query, "");
        }
        int end = rest.indexOf('/', 2) < 0 ? rest.length() : rest.indexOf('/', 2);
        String authority = rest.substring(2, end);
        int at = authority.lastIndexOf('@');
        String host = UrlHost.parse(scheme, authority.substring(at + 1));
        Optional<String> user =
                at < 0 ? Optional.empty() : Optional.of(user(authority.substring(0, at)));
        return new Url(scheme, user, host, escapedPath(rest.substring(end)), query, "");
    }

    /** Empty if the text does not begin with one. */
    private static String scheme(String text) throws UrlFormatException {
        int colon = text.indexOf(':');
        if (colon == 0) {
            throw new UrlFormatException("missing protocol scheme");
        }
        boolean present =
                colon > 0
                        && Character.isLetter(text.charAt(0))
                        && text.chars()
                                .limit(colon)
                                .allMatch(c -> PercentEncoding.isAlphanumericOr("+-.", c));
        return present ? text.substring(0, colon).toLowerCase(Locale.ROOT) : "";
    }

    private static String user(String text) throws UrlFormatException {
        if (!text.chars().allMatch(c -> PercentEncoding.isAlphanumericOr(USER_MARKS, c))) {
            throw new UrlFormatException("net/url: invalid userinfo");
        }
        PercentEncoding.decode(text);
        return text;
    }

    /** A path stays as written if that is a valid encoding. */
    private static String escapedPath(String text) throws UrlFormatException {
        byte[] decoded = PercentEncoding.decode(text, _ -> true);
        return text.chars().allMatch(c -> PercentEncoding.isAlphanumericOr(WRITTEN_PATH_MARKS, c))
                ? text
                : PercentEncoding.encode(decoded, PATH_MARKS);
    }

    /** The host without its port, and an IPv6 address without its brackets. */
    public String hostname() {
        String name = host.substring(0, portStart());
        return name.startsWith("[") && name.endsWith("]")
                ? name.substring(1, name.length() - 1)
                : name;
    }

    /** Empty if there is none. */
    public String port() {
        return host.substring(Math.min(portStart() + 1, host.length()));
    }

    private int portStart() {
        int colon = host.lastIndexOf(':');
        return colon >= 0 && UrlHost.isPort(host.substring(colon)) ? colon : host.length();
    }

    /** The query's values by key, unescaped. Malformed pairs are left out, as Go does. */
    public SortedMap<String, List<String>> parameters() {
        var parameters = new TreeMap<String, List<String>>();
        for (String pair : query.replace('+', ' ').split("&", -1)) {
            if (pair.isEmpty() || pair.contains(";")) {
                continue;
            }
            String[] parts = pair.split("=", 2);
            try {
                String value = parts.length == 2 ? PercentEncoding.decode(parts[1]) : "";
                parameters
                        .computeIfAbsent(PercentEncoding.decode(parts[0]), _ -> new ArrayList<>())
                        .add(value);
            } catch (UrlFormatException _) {
                // The other pairs still count.
            }
        }
        return parameters;
    }
}
