package io.trireme.apiserver;

import static java.util.Objects.requireNonNull;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/**
 * An HTTP request, with its complete body or with a stream.
 *
 * @param method as sent, upper case by convention
 * @param path percent-decoded, without the query; begins with a slash
 * @param body empty if there is none; it is not copied, and must not be modified
 * @param clientCertificate as presented, not yet verified against the client CA
 * @param remoteAddress host and port, or a name for an in-process caller
 * @param stream of a request that is proxied to another server; its {@code body} is empty
 * @param clientIntermediates the certificates that the client presented after its own
 */
@SuppressWarnings("ArrayRecordComponent") // bodies are large and never compared
public record ApiRequest(
        String method,
        String path,
        QueryParameters query,
        HttpHeaders headers,
        byte[] body,
        Optional<X509Certificate> clientCertificate,
        String remoteAddress,
        Optional<RequestStream> stream,
        List<X509Certificate> clientIntermediates) {
    /**
     * Marks a client that buffers responses in the server's own heap. Its paged lists end after a
     * few MiB, and so do the items in the response to its deletecollection. The encodings of its
     * watch events are not cached.
     */
    public static final String BUFFERED_HEADER = "Trireme-Buffered";

    public ApiRequest {
        requireNonNull(method, "method");
        requireNonNull(path, "path");
        requireNonNull(query, "query");
        requireNonNull(headers, "headers");
        requireNonNull(body, "body");
        requireNonNull(clientCertificate, "clientCertificate");
        requireNonNull(remoteAddress, "remoteAddress");
        requireNonNull(stream, "stream");
        clientIntermediates = List.copyOf(clientIntermediates);
    }

    /** A request without intermediate certificates. */
    public ApiRequest(
            String method,
            String path,
            QueryParameters query,
            HttpHeaders headers,
            byte[] body,
            Optional<X509Certificate> clientCertificate,
            String remoteAddress,
            Optional<RequestStream> stream) {
        this(
                method,
                path,
                query,
                headers,
                body,
                clientCertificate,
                remoteAddress,
                stream,
                List.of());
    }

    /** A request with a complete body. */
    public ApiRequest(
            String method,
            String path,
            QueryParameters query,
            HttpHeaders headers,
            byte[] body,
            Optional<X509Certificate> clientCertificate,
            String remoteAddress) {
        this(
                method,
                path,
                query,
                headers,
                body,
                clientCertificate,
                remoteAddress,
                Optional.empty());
    }

    /** A GET without a query, headers or a caller, for a call that the server itself sends. */
    public static ApiRequest get(String path) {
        return new ApiRequest(
                "GET",
                path,
                QueryParameters.EMPTY,
                HttpHeaders.EMPTY,
                new byte[0],
                Optional.empty(),
                "");
    }

    /** Returns a copy with other headers. */
    public ApiRequest withHeaders(HttpHeaders headers) {
        return new ApiRequest(
                method,
                path,
                query,
                headers,
                body,
                clientCertificate,
                remoteAddress,
                stream,
                clientIntermediates);
    }

    /** Whether the client asks for the response as WebSocket messages. */
    public boolean asksForWebSocket() {
        return headers.first("Upgrade").filter("websocket"::equalsIgnoreCase).isPresent();
    }

    /** Omits the body and the header values, which may be secrets. */
    @Override
    public String toString() {
        return method + " " + path;
    }
}
