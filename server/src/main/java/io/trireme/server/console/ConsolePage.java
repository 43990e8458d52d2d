package io.trireme.server.console;

import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.HttpHeaders;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * The page's files and the manual, which everyone may read. Each is loaded when it is first
 * requested.
 */
public final class ConsolePage {
    static final String PATH = "/trireme/console/";

    /** The page loads only its own files, calls only its origin, and cannot parse markup. */
    private static final String POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
                    + " connect-src 'self'; base-uri 'none'; form-action 'none';"
                    + " frame-ancestors 'none'; require-trusted-types-for 'script';"
                    + " trusted-types 'none'";

    static final HttpHeaders SECURITY_HEADERS =
            HttpHeaders.builder()
                    .add("Content-Security-Policy", POLICY)
                    .add("Cross-Origin-Opener-Policy", "same-origin")
                    .add("Cross-Origin-Resource-Policy", "same-origin")
                    .add("Referrer-Policy", "no-referrer")
                    .add("X-Content-Type-Options", "nosniff")
                    .add("X-Frame-Options", "DENY")
                    .add("Cache-Control", "no-store")
                    .build();

    /** The build copies the manual's directories beside the page's files. */
    private static final Pattern MANUAL_PAGE = Pattern.compile("[a-z-]+/[a-z-]+");

    private static final Pattern FILE_NAME =
            Pattern.compile("(?:[a-z-]+/)?[a-z-]+\\.(html|css|js|svg|md)");
    private static final Map<String, String> TYPES =
            Map.of(
                    "html",
                    "text/html; charset=utf-8",
                    "css",
                    "text/css; charset=utf-8",
                    "js",
                    "text/javascript; charset=utf-8",
                    "svg",
                    "image/svg+xml",
                    "md",
                    "text/plain; charset=utf-8");

    private final Map<String, ApiReply.Full> files = new ConcurrentHashMap<>();

    /** Returns the response, or nothing if the path is not the console's. */
    public Optional<ApiReply.Full> find(String method, String path) {
        if (path.equals("/trireme/console")) {
            return Optional.of(redirect());
        }
        if (!path.startsWith(PATH)) {
            return Optional.empty();
        }
        if (!method.equals("GET") && !method.equals("HEAD")) {
            return Optional.of(text(405, "the console is read-only", "Allow", "GET, HEAD"));
        }
        String name = path.equals(PATH) ? "index.html" : path.substring(PATH.length());
        return (MANUAL_PAGE.matcher(name).matches()
                        ? findFile(name + ".md").flatMap(_ -> findFile("manual.html"))
                        : findFile(name))
                .or(() -> Optional.of(text(404, "the console has no such file", SECURITY_HEADERS)));
    }

    private Optional<ApiReply.Full> findFile(String name) {
        return Optional.ofNullable(files.computeIfAbsent(name, ConsolePage::load));
    }

    static ApiReply.Full redirect() {
        return text(302, "the console is at " + PATH, "Location", PATH);
    }

    /** Returns null if there is no such file, so that the cache holds only files that exist. */
    private static ApiReply.Full load(String name) {
        var file = FILE_NAME.matcher(name);
        try (var in = file.matches() ? ConsolePage.class.getResourceAsStream(name) : null) {
            if (in == null) {
                return null;
            }
            var headers = SECURITY_HEADERS.and("Content-Type", TYPES.get(file.group(1)));
            return new ApiReply.Full(200, headers, in.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ApiReply.Full text(int status, String text, String header, String value) {
        return text(status, text, SECURITY_HEADERS.and(header, value));
    }

    private static ApiReply.Full text(int status, String text, HttpHeaders headers) {
        return new ApiReply.Full(
                status,
                headers.and("Content-Type", "text/plain; charset=utf-8"),
                (text + "\n").getBytes(StandardCharsets.UTF_8));
    }
}
