package io.trireme.node.kubelet.probe;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.HTTPGetAction;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestEncoder;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.concurrent.Future;
import io.trireme.node.task.Deadline;
import io.trireme.serving.client.ClientTls;
import io.trireme.serving.client.ResponseDecoder;
import io.trireme.serving.client.UrlAuthority;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/**
 * The HTTP request of a probe or hook, on a connection of its own. The JDK's clients do not fit:
 * they reject a {@code Host} header, and pool connections.
 */
final class HttpGet {
    private static final int REDIRECTS_MAX = 10;
    private static final int HEADER_BYTES_MAX = 1 << 20;
    private static final Pattern NOT_IN_URI =
            Pattern.compile("[^\\w\\-.~:/?@!$&'()*+,;=%]|%(?!\\p{XDigit}{2})");

    /** A response with the beginning of its body. */
    record Response(int status, Optional<String> location, String body) {}

    private final EventLoopGroup eventLoops;

    HttpGet(EventLoopGroup eventLoops) {
        this.eventLoops = eventLoops;
    }

    /**
     * Returns the last response. Redirects are followed while they stay on the host.
     *
     * @throws IOException with a message for an Event
     */
    Response send(HTTPGetAction action, CheckTarget target, String userAgent, Duration timeout)
            throws IOException, InterruptedException {
        var deadline = Deadline.in(timeout);
        URI uri = uri(action, target);
        var headers = new DefaultHttpHeaders();
        action.getHttpHeaders()
                .forEach(header ->
                        headers.add(header.getName(), requireNonNullElse(header.getValue(), "")));
        Map.of("User-Agent", userAgent, "Accept", "*/*").entrySet().stream()
                .filter(standard -> !headers.contains(standard.getKey()))
                .forEach(standard -> headers.set(standard.getKey(), standard.getValue()));
        for (int redirects = 0; redirects <= REDIRECTS_MAX; redirects++) {
            Response response = exchange(uri, headers, deadline);
            if (response.status() / 100 != 3 || response.location().isEmpty()) {
                return response;
            }
            URI next = uri.resolve(escape(response.location().get().replaceFirst("#.*", "")));
            String host = UrlAuthority.require(uri).host();
            if (UrlAuthority.find(next).filter(other -> other.host().equals(host)).isEmpty()) {
                return response;
            }
            uri = next;
        }
        throw new IOException("Get \"" + uri + "\": stopped after " + REDIRECTS_MAX + " redirects");
    }

    private static URI uri(HTTPGetAction action, CheckTarget target) {
        String scheme = requireNonNullElse(action.getScheme(), "HTTP").toLowerCase(Locale.ROOT);
        String path = requireNonNullElse(action.getPath(), "/");
        String host = target.host(action.getHost()).replaceAll("^\\[|]$", "");
        var authority = new UrlAuthority(Optional.empty(), host, target.port(action.getPort()));
        return URI.create(
                scheme + "://" + authority + (path.startsWith("/") ? "" : "/") + escape(path));
    }

    private static String escape(String text) {
        return NOT_IN_URI
                .matcher(text)
                .replaceAll(found -> URLEncoder.encode(found.group(), UTF_8).replace("+", "%20"));
    }

    private Response exchange(URI uri, HttpHeaders headers, Deadline deadline)
            throws IOException, InterruptedException {
        var authority = UrlAuthority.require(uri);
        var address = new InetSocketAddress(authority.host(), authority.port());
        if (address.isUnresolved()) {
            throw new IOException("Get \"" + uri + "\": no such host");
        }
        String query = uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery();
        String path = uri.getRawPath().isEmpty() ? "/" : uri.getRawPath();
        var request =
                new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, path + query);
        request.headers()
                .set("Host", uri.getRawAuthority())
                .set("Connection", "close")
                .setAll(headers);
        var reader = new ResponseReader(request);
        var handlers =
                new ArrayList<ChannelHandler>(
                        List.of(
                                new HttpRequestEncoder(),
                                new ResponseDecoder(false, HEADER_BYTES_MAX),
                                reader));
        if (uri.getScheme().equals("https")) {
            // As in Kubernetes, a probe does not verify the pod's certificate.
            handlers.addFirst(ClientTls.insecureHandler(authority.host()));
        }
        ChannelFuture connection =
                new Bootstrap()
                        .group(eventLoops)
                        .channel(NioSocketChannel.class)
                        .handler(
                                new ChannelInitializer<NioSocketChannel>() {
                                    @Override
                                    protected void initChannel(NioSocketChannel channel) {
                                        channel.pipeline()
                                                .addLast(handlers.toArray(ChannelHandler[]::new));
                                    }
                                })
                        .connect(address);
        var _ = connection.addListener(reader::failIfUnsuccessful);
        try {
            return reader.response.get(deadline.left().toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw new IOException("Get \"" + uri + "\": " + describe(e.getCause()), e);
        } catch (TimeoutException e) {
            throw new IOException(
                    "Get \""
                            + uri
                            + "\": context deadline exceeded (Client.Timeout exceeded while awaiting headers)",
                    e);
        } finally {
            var _ = connection.channel().close();
        }
    }

    /** A network error in the words that operators know from Kubernetes' Events. */
    static String describe(Throwable error) {
        String message = String.valueOf(error.getMessage());
        if (error instanceof SocketTimeoutException || error instanceof ConnectTimeoutException) {
            return "i/o timeout";
        }
        return message.startsWith("Connection refused") ? "connect: connection refused" : message;
    }

    /** Sends the request, and reads the response to its end or to the limit of a probe's output. */
    private static final class ResponseReader extends SimpleChannelInboundHandler<HttpObject> {
        final CompletableFuture<Response> response = new CompletableFuture<>();
        private final HttpRequest request;
        private final ByteArrayOutputStream body = new ByteArrayOutputStream();
        private Optional<HttpResponse> head = Optional.empty();

        ResponseReader(HttpRequest request) {
            this.request = request;
        }

        void failIfUnsuccessful(Future<?> step) {
            if (!step.isSuccess()) {
                response.completeExceptionally(step.cause());
            }
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            var _ = context.writeAndFlush(request).addListener(this::failIfUnsuccessful);
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
            if (message.decoderResult().isFailure()) {
                String reason = message.decoderResult().cause().getMessage();
                response.completeExceptionally(
                        new IOException("malformed HTTP response: " + reason));
            } else if (message instanceof HttpResponse received
                    && received.status().code() >= 200) {
                head = Optional.of(received);
            } else if (message instanceof HttpContent content) {
                ByteBuf bytes = content.content();
                int length = Math.min(bytes.readableBytes(), Checks.OUTPUT_BYTES_MAX - body.size());
                body.writeBytes(ByteBufUtil.getBytes(bytes, bytes.readerIndex(), length));
                if (content instanceof LastHttpContent || body.size() >= Checks.OUTPUT_BYTES_MAX) {
                    head.map(this::withBody).ifPresent(response::complete);
                }
            }
        }

        private Response withBody(HttpResponse received) {
            return new Response(
                    received.status().code(),
                    Optional.ofNullable(received.headers().get("Location")),
                    body.toString(UTF_8));
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            response.completeExceptionally(new EOFException("EOF"));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            response.completeExceptionally(cause);
        }
    }
}
