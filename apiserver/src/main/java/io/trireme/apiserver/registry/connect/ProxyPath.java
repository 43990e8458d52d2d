package io.trireme.apiserver.registry.connect;

import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.upstream.UrlPath;

import java.util.ArrayDeque;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The two halves of a proxied path.
 *
 * @param prefix up to and with {@code /proxy}
 * @param path behind it, decoded, without {@code .} and {@code ..}: empty, or from a slash on; a
 *     slash at its end stays
 */
record ProxyPath(String prefix, String path) {
    private static final int PARTS_BEFORE = 3;
    private static final Pattern AUTHORITY = Pattern.compile("(?i)(?:https?:)?//([^/?#]++)");

    static ProxyPath of(RequestInfo info) {
        boolean slashAtEnd = info.path().endsWith("/");
        String path = clean(info.parts().subList(PARTS_BEFORE, info.parts().size()));
        String whole = slashAtEnd && !path.endsWith("/") ? path + "/" : path;
        var before = String.join("/", info.parts().subList(0, PARTS_BEFORE));
        int end = info.path().indexOf("/" + before) + 1 + before.length();
        return new ProxyPath(info.path().substring(0, end), whole);
    }

    private static String clean(List<String> segments) {
        var kept = new ArrayDeque<String>();
        for (String segment : segments) {
            switch (segment) {
                case "", "." -> {}
                case ".." -> kept.pollLast();
                default -> kept.addLast(segment);
            }
        }
        return kept.isEmpty() ? "" : "/" + String.join("/", kept);
    }

    /** What is asked of the other server. */
    String target(String rawQuery) {
        String escaped = UrlPath.escape(path.isEmpty() ? "/" : path);
        return rawQuery.isEmpty() ? escaped : escaped + "?" + UrlPath.query(rawQuery);
    }

    /** The path under which the client sees what is asked. */
    String forwardedUri() {
        return prefix + UrlPath.escape(path);
    }

    /**
     * The URL under which the client reaches a redirect or link of the backend.
     *
     * @param authorities the names of the backend and of this server in URLs
     */
    String rewritten(String location, List<String> authorities) {
        String rest = location;
        var absolute = AUTHORITY.matcher(location);
        if (absolute.lookingAt()) {
            if (!authorities.contains(absolute.group(1))) {
                return location;
            }
            rest = location.substring(absolute.end());
            rest = rest.startsWith("/") ? rest : "/" + rest;
        }
        return !rest.startsWith("/") || rest.startsWith(prefix) ? rest : prefix + rest;
    }
}
