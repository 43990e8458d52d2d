package io.trireme.apiserver.upstream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.io.IpLiteral;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.serving.client.UrlAuthority;

import java.net.InetAddress;
import java.net.URI;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The choice of a proxy by {@code HTTPS_PROXY}, {@code HTTP_PROXY} and {@code NO_PROXY}, as in Go.
 */
public final class ProxyVariables {
    private static final Pattern WITH_PORT = Pattern.compile("(\\[.*]|[^:]*):(\\d+)");

    private final Map<String, String> environment;

    /** By variable. Parsed on first use, so a bad value fails only the calls that need it. */
    private final Map<String, HttpProxy> proxies = new ConcurrentHashMap<>();

    /**
     * A forward proxy.
     *
     * @param headers its credentials, if any
     */
    public record HttpProxy(Destination destination, HttpHeaders headers) {}

    public ProxyVariables(Map<String, String> environment) {
        this.environment = environment;
    }

    /**
     * Returns the proxy for a destination; empty for a direct connection. Looks up no name.
     *
     * @throws IllegalArgumentException the variable that applies is not an http or https URL
     */
    Optional<HttpProxy> find(Destination destination) {
        return find(destination.tls().isPresent(), destination);
    }

    /** As {@link #find(Destination)}, for an http or https URL. */
    public Optional<HttpProxy> find(URI url) {
        var authority = UrlAuthority.require(url);
        return find(
                url.getScheme().equals("https"),
                Destination.http(authority.host(), authority.port()));
    }

    private Optional<HttpProxy> find(boolean tls, Destination destination) {
        String variable = tls ? "HTTPS_PROXY" : "HTTP_PROXY";
        return value(variable).isEmpty() || isExempt(destination)
                ? Optional.empty()
                : Optional.of(proxies.computeIfAbsent(variable, this::parse));
    }

    /** Whether an HTTPS request to this address goes to a proxy. */
    public boolean proxiesHttps(String host, int port) {
        return !value("HTTPS_PROXY").isEmpty()
                && !isExempt(new Destination(host, port, Optional.empty()));
    }

    private String value(String variable) {
        String upper = environment.getOrDefault(variable, "");
        return upper.isEmpty()
                ? environment.getOrDefault(variable.toLowerCase(Locale.ROOT), "")
                : upper;
    }

    private HttpProxy parse(String variable) {
        String text = value(variable);
        URI url;
        try {
            url = ConfiguredCalls.url(text.contains("://") ? text : "http://" + text);
        } catch (IllegalArgumentException _) {
            // Drop the cause: it quotes the value, which may hold a password.
            throw new IllegalArgumentException(variable + " is not an http or https URL");
        }
        var authority = UrlAuthority.require(url);
        Optional<UpstreamTls> tls =
                url.getScheme().equals("https")
                        ? Optional.of(
                                UpstreamTls.verifying(
                                        SystemCas.load(environment), Optional.empty()))
                        : Optional.empty();
        return new HttpProxy(
                new Destination(authority.host(), authority.port(), tls),
                authority.userInfo().map(ProxyVariables::credentials).orElse(HttpHeaders.EMPTY));
    }

    private static HttpHeaders credentials(String userInfo) {
        byte[] pair = (userInfo.contains(":") ? userInfo : userInfo + ":").getBytes(UTF_8);
        return HttpHeaders.of(
                "Proxy-Authorization", "Basic " + Base64.getEncoder().encodeToString(pair));
    }

    private boolean isExempt(Destination destination) {
        String host = destination.host().toLowerCase(Locale.ROOT);
        return host.equals("localhost")
                || IpLiteral.parse(host).filter(InetAddress::isLoopbackAddress).isPresent()
                || Stream.of(value("NO_PROXY").toLowerCase(Locale.ROOT).split(",", -1))
                        .map(String::strip)
                        .filter(entry -> !entry.isEmpty())
                        .anyMatch(entry ->
                                entry.equals("*") || covers(entry, host, destination.port()));
    }

    private static boolean covers(String entry, String host, int port) {
        var withPort = WITH_PORT.matcher(entry);
        if (!withPort.matches()) {
            return covers(entry, host);
        }
        return withPort.group(2).equals(Integer.toString(port))
                && covers(withPort.group(1).replaceAll("[\\[\\]]", ""), host);
    }

    private static boolean covers(String entry, String host) {
        var address = IpLiteral.parse(host);
        if (address.isEmpty()) {
            String domain = entry.startsWith("*.") ? entry.substring(1) : entry;
            return host.equals(domain)
                    || host.endsWith(domain.startsWith(".") ? domain : "." + domain);
        }
        return IpLiteral.parseRange(entry)
                .filter(range -> range.holds(IpLiteral.fromInet(address.get())))
                .isPresent();
    }
}
