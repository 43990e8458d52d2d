package io.trireme.protection.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.apiserver.upstream.ProxyVariables;
import io.trireme.apiserver.upstream.ProxyVariables.HttpProxy;

import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Authenticator;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.URI;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

/**
 * The connections to a bucket. The SDK's own choice of a proxy does not match {@code NO_PROXY} by
 * suffix, and does not authenticate a tunnel.
 */
final class S3Connections implements UrlConnectionFactory {
    private static final int CONNECT_MILLIS = 5_000;
    private static final int READ_MILLIS = 30_000;
    private static final String AUTHORIZATION = "Proxy-Authorization";

    static {
        // By default the JDK sends no password with CONNECT. It reads this before its first use.
        System.getProperties().putIfAbsent("jdk.http.auth.tunneling.disabledSchemes", "");
    }

    private final ProxyVariables proxies;
    private final Optional<SSLSocketFactory> tls;

    /** The JDK reuses a connection only with the same authenticator. */
    private final Map<String, Authenticator> authenticators = new ConcurrentHashMap<>();

    /**
     * @param tls empty to trust the JDK's CAs
     */
    S3Connections(Map<String, String> environment, Optional<SSLSocketFactory> tls) {
        this.proxies = new ProxyVariables(environment);
        this.tls = tls;
    }

    @Override
    public HttpURLConnection createConnection(URI url) {
        try {
            Optional<HttpProxy> proxy = proxies.find(url);
            HttpURLConnection connection =
                    proxy.isPresent()
                            ? through(proxy.get(), url)
                            : (HttpURLConnection) url.toURL().openConnection();
            connection.setConnectTimeout(CONNECT_MILLIS);
            connection.setReadTimeout(READ_MILLIS);
            if (connection instanceof HttpsURLConnection secure) {
                tls.ifPresent(secure::setSSLSocketFactory);
            }
            return connection;
        } catch (IllegalArgumentException e) {
            throw SdkClientException.create(e.getMessage(), e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private HttpURLConnection through(HttpProxy proxy, URI url) throws IOException {
        var address =
                InetSocketAddress.createUnresolved(
                        proxy.destination().host(), proxy.destination().port());
        var connection =
                (HttpURLConnection) url.toURL().openConnection(new Proxy(Proxy.Type.HTTP, address));
        Optional<String> header = proxy.headers().first(AUTHORIZATION);
        if (header.isEmpty()) {
            return connection;
        }
        if (proxy.destination().tls().isPresent()) {
            throw SdkClientException.create(
                    "the archive cannot use TLS to a proxy, so the proxy's password would be sent in clear; give the proxy an http:// URL, or add the bucket's host to NO_PROXY");
        }
        if (connection instanceof HttpsURLConnection) {
            connection.setAuthenticator(
                    authenticators.computeIfAbsent(header.get(), S3Connections::authenticator));
        } else {
            connection.setRequestProperty(AUTHORIZATION, header.get());
        }
        return connection;
    }

    private static Authenticator authenticator(String header) {
        String[] pair =
                new String(Base64.getDecoder().decode(header.substring("Basic ".length())), UTF_8)
                        .split(":", 2);
        return new Authenticator() {
            @Override
            protected PasswordAuthentication getPasswordAuthentication() {
                return getRequestorType() == RequestorType.PROXY
                        ? new PasswordAuthentication(pair[0], pair[1].toCharArray())
                        : null;
            }
        };
    }
}
