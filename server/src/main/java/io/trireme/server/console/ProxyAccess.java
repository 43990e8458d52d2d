package io.trireme.server.console;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/**
 * The proxy's checks of its callers: other web sites in the user's browser and other users of the
 * machine can both connect to loopback.
 */
public final class ProxyAccess {
    /** Any port is accepted, because an SSH tunnel may have another. */
    private static final Pattern LOOPBACK =
            Pattern.compile("(127\\.0\\.0\\.1|localhost|\\[::1])(:\\d{1,5})?");

    private static final int CODE_BYTES = 12;

    private final String code;
    private final boolean trustsOwnUser;

    /**
     * @param random a secure generator, for the access code
     * @param requireCode whether connections of this process's own user need the code too
     */
    public ProxyAccess(RandomGenerator random, boolean requireCode) {
        byte[] bytes = new byte[CODE_BYTES];
        random.nextBytes(bytes);
        this.code = HexFormat.of().formatHex(bytes);
        this.trustsOwnUser = !requireCode && SocketOwner.isSupported();
    }

    public String code() {
        return code;
    }

    public boolean trustsOwnUser() {
        return trustsOwnUser;
    }

    /** Returns the reason to reject a request that another site may have caused. */
    static Optional<String> findForeignOrigin(Headers headers, boolean readsData) {
        List<String> hosts = headers.getOrDefault("Host", List.of());
        if (hosts.size() != 1 || !LOOPBACK.matcher(hosts.getFirst()).matches()) {
            return Optional.of("the Host header must be 127.0.0.1 or localhost");
        }
        String origin = headers.getFirst("Origin");
        String site = headers.getFirst("Sec-Fetch-Site");
        // A link on another site may open the page, but only the page may read data.
        boolean foreign =
                (origin != null && !origin.equals("http://" + hosts.getFirst()))
                        || (readsData && site != null && !site.matches("same-origin|none"));
        return foreign ? Optional.of("requests from other origins are rejected") : Optional.empty();
    }

    boolean allows(HttpExchange exchange) throws IOException {
        String sent = exchange.getRequestHeaders().getFirst("Authorization");
        if (sent != null && MessageDigest.isEqual(bytes("Bearer " + code), bytes(sent))) {
            return true;
        }
        return trustsOwnUser
                && SocketOwner.isThisUser(exchange.getRemoteAddress(), exchange.getLocalAddress());
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
