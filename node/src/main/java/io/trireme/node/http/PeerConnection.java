package io.trireme.node.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.net.HostAndPort;

import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;

import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;

/** The way to the kubelet of another node. */
public record PeerConnection(Tls tls, String node, String address, int port) {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
    private static final int MESSAGE_BYTES_MAX = 300;

    /** The source of contexts that present this node's certificate. */
    @FunctionalInterface
    public interface Tls {
        /** The context accepts only the serving certificate of this node. */
        SSLContext to(String node) throws IOException;
    }

    /**
     * Prepares a GET. Unlike the JDK's newer client, it has a timeout for each read of the body.
     */
    public HttpsURLConnection open(String target, Duration readTimeout) throws IOException {
        var uri = URI.create("https://" + HostAndPort.fromParts(address, port) + target);
        var connection = (HttpsURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
        connection.setSSLSocketFactory(tls.to(node).getSocketFactory());
        connection.setConnectTimeout((int) CONNECT_TIMEOUT.toMillis());
        connection.setReadTimeout((int) readTimeout.toMillis());
        connection.setInstanceFollowRedirects(false);
        connection.setRequestProperty("Connection", "close");
        return connection;
    }

    /** The status and the beginning of the body of a response that is no success. */
    public static String readFailure(HttpsURLConnection connection) throws IOException {
        try (InputStream body = connection.getErrorStream()) {
            byte[] text = body == null ? new byte[0] : body.readNBytes(MESSAGE_BYTES_MAX);
            return connection.getResponseCode() + " " + new String(text, UTF_8).strip();
        }
    }
}
