package io.trireme.node.kubelet.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.apiserver.HttpHeaders;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;
import java.util.regex.Pattern;

/** An upgraded connection to the runtime's streaming server, which speaks HTTP/1.1 on loopback. */
final class RuntimeConnection implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RuntimeConnection.class);
    private static final int HANDSHAKE_MILLIS_MAX = 30_000;
    private static final int LINE_BYTES_MAX = 4096;
    private static final int HEADERS_MAX = 64;

    /** Only these go to the runtime; in particular, the client's credentials do not. */
    private static final Pattern HANDSHAKE_HEADER =
            Pattern.compile(
                    "Connection|Upgrade|X-Stream-Protocol-Version|Sec-WebSocket-\\w+",
                    Pattern.CASE_INSENSITIVE);

    private final Socket socket = new Socket(Proxy.NO_PROXY);
    private InputStream input;
    private HttpHeaders responseHeaders;

    private RuntimeConnection() {}

    /** Upgrades to SPDY/3.1 with the given protocol on top. */
    static RuntimeConnection openSpdy(String url, String protocol) {
        var headers =
                HttpHeaders.of("Connection", "Upgrade")
                        .and("Upgrade", "SPDY/3.1")
                        .and("X-Stream-Protocol-Version", protocol);
        return open(url, "POST", headers);
    }

    /**
     * @throws ApiStatusException the runtime's own status and text if it rejects the upgrade, or
     *     500 if it cannot be reached
     */
    static RuntimeConnection open(String url, String method, HttpHeaders headers) {
        var connection = new RuntimeConnection();
        try {
            connection.upgrade(new URI(url), method, headers);
            return connection;
        } catch (IOException | URISyntaxException e) {
            connection.close();
            throw Rejections.of(
                    500,
                    "cannot connect to the container runtime's streaming server: "
                            + e.getMessage());
        } catch (RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    private void upgrade(URI url, String method, HttpHeaders headers) throws IOException {
        if (!"http".equals(url.getScheme()) || url.getHost() == null) {
            throw new ProtocolException(
                    "its URL is not http://HOST; turn off containerd's enable_tls_streaming");
        }
        socket.connect(
                new InetSocketAddress(url.getHost(), url.getPort() < 0 ? 80 : url.getPort()),
                HANDSHAKE_MILLIS_MAX);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(HANDSHAKE_MILLIS_MAX);
        input = new BufferedInputStream(socket.getInputStream());
        socket.getOutputStream().write(requestHead(url, method, headers).getBytes(ISO_8859_1));
        String statusLine = readLine();
        if (!statusLine.matches("HTTP/1\\.[01] [0-9]{3}.*")) {
            throw new ProtocolException("its response is not HTTP");
        }
        responseHeaders = readHeaders();
        int status = Integer.parseInt(statusLine.substring(9, 12));
        if (status != 101) {
            throw Rejections.of(status >= 400 ? status : 502, readErrorText().orElse(statusLine));
        }
        socket.setSoTimeout(0);
    }

    private static String requestHead(URI url, String method, HttpHeaders headers) {
        String target =
                url.getRawPath() + (url.getRawQuery() == null ? "" : "?" + url.getRawQuery());
        var head =
                new StringBuilder(
                        method
                                + " "
                                + target
                                + " HTTP/1.1\r\nHost: "
                                + url.getRawAuthority()
                                + "\r\n");
        headers.forEach((name, value) -> {
            if (HANDSHAKE_HEADER.matcher(name).matches()
                    && value.chars().allMatch(c -> c >= ' ' && c <= '~')) {
                head.append(name).append(": ").append(value).append("\r\n");
            }
        });
        return head.append("\r\n").toString();
    }

    private HttpHeaders readHeaders() throws IOException {
        var headers = HttpHeaders.builder();
        int count = 0;
        for (String line = readLine(); !line.isEmpty(); line = readLine()) {
            int colon = line.indexOf(':');
            if (colon < 1 || ++count > HEADERS_MAX) {
                throw new ProtocolException("its response has malformed headers");
            }
            headers.add(line.substring(0, colon), line.substring(colon + 1).strip());
        }
        return headers.build();
    }

    private String readLine() throws IOException {
        var line = new StringBuilder();
        for (int next = input.read(); next != '\n'; next = input.read()) {
            if (next < 0 || line.length() == LINE_BYTES_MAX) {
                throw new ProtocolException("its response is incomplete");
            }
            line.append((char) next);
        }
        return line.toString().strip();
    }

    private Optional<String> readErrorText() throws IOException {
        var length =
                responseHeaders
                        .first("Content-Length")
                        .filter(text -> text.matches("[1-9][0-9]{0,3}"));
        return length.isEmpty()
                ? Optional.empty()
                : Optional.of(new String(input.readNBytes(Integer.parseInt(length.get())), UTF_8));
    }

    HttpHeaders responseHeaders() {
        return responseHeaders;
    }

    /** Returns the number of bytes read, or -1 at the end. */
    int read(byte[] buffer) throws IOException {
        return input.read(buffer);
    }

    /**
     * Blocks while the runtime does not read. Bytes that it no longer takes are dropped: a command
     * may exit without reading its input, and its output and status must still reach the client.
     * The reading side sees the end of the connection.
     */
    void write(byte[] bytes, int length) {
        try {
            socket.getOutputStream().write(bytes, 0, length);
        } catch (IOException e) {
            LOG.atTrace()
                    .addKeyValue("error", e.getMessage())
                    .log("cannot write to the runtime's stream");
        }
    }

    /** Closes the direction to the runtime. */
    void shutdownOutput() throws IOException {
        socket.shutdownOutput();
    }

    /** May be called from any thread; blocked reads and writes fail. */
    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            LOG.atDebug().addKeyValue("error", e.getMessage()).log("closing a stream failed");
        }
    }
}
