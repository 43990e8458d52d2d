package io.trireme.serving.client;

import static java.util.Objects.requireNonNullElse;

import java.net.IDN;
import java.net.URI;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The authority of an http or https URL. {@link URI} finds no host in a name that has an
 * underscore, a letter outside ASCII, or a last label that begins with a digit.
 *
 * @param userInfo decoded
 * @param host in ASCII; an IPv6 address has no brackets
 * @param port the scheme's, if the URL has none
 */
public record UrlAuthority(Optional<String> userInfo, String host, int port) {
    private static final Pattern HOST_AND_PORT =
            Pattern.compile("(?:\\[(.+)]|([-.\\w\\P{ASCII}]+))(?::(\\d{1,5})?)?");

    /** Empty if the URL has no valid host. */
    public static Optional<UrlAuthority> find(URI url) {
        String raw = requireNonNullElse(url.getRawAuthority(), "");
        int at = raw.lastIndexOf('@');
        var parts = HOST_AND_PORT.matcher(raw.substring(at + 1));
        if (!parts.matches()) {
            return Optional.empty();
        }
        var userInfo =
                Optional.of(url.getAuthority())
                        .filter(_ -> at >= 0)
                        .map(decoded -> decoded.substring(0, decoded.lastIndexOf('@')));
        int schemePort = "https".equalsIgnoreCase(url.getScheme()) ? 443 : 80;
        int port = parts.group(3) == null ? schemePort : Integer.parseInt(parts.group(3));
        try {
            String host = parts.group(1) == null ? IDN.toASCII(parts.group(2)) : parts.group(1);
            return Optional.of(new UrlAuthority(userInfo, host, port));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /**
     * Returns the authority of a URL that must have one.
     *
     * @throws IllegalArgumentException the URL has no valid host
     */
    public static UrlAuthority require(URI url) {
        return find(url).orElseThrow(() -> new IllegalArgumentException("no host in " + url));
    }

    /** The host and port, without credentials. */
    @Override
    public String toString() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
}
