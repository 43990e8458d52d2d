package io.trireme.serving.client;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestEncoder;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import io.trireme.apiserver.KeepAlive;
import io.trireme.serving.client.UpstreamException.Reason;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import javax.net.ssl.SSLException;

/**
 * A blocking HTTP/1.1 connection: {@link #connect}, perhaps {@link #startTls}, {@link #send}, then
 * read. The JDK's clients do not fit, because they cannot set {@code Host} or switch protocols. One
 * thread reads and one writes; any thread may close it, which ends both. Deadlines are values of
 * {@code System.nanoTime}.
 */
public final class HttpConnection implements AutoCloseable {
    private static final int READ_BYTES = 32 * 1024;

    /** A connection may be given up at any point, so its buffers are the garbage collector's. */
    private static final ByteBufAllocator COLLECTED = new UnpooledByteBufAllocator(false, true);

    private final int headerBytesMax;
    private final Duration stepMax;
    private final Runnable onClose;
    private final byte[] buffer = new byte[READ_BYTES];
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile Socket plain = new Socket();

    /** The plain socket, or TLS over it. */
    private Socket socket;

    private InputStream in;
    private OutputStream out;
    private EmbeddedChannel codec;
    private boolean ended;
    private boolean headRead;
    private boolean bodyEnded;

    /** The client's side of a TLS handshake. */
    public interface Handshake {
        Socket complete(Socket connected) throws IOException;
    }

    /**
     * @param stepMax the limit for connecting, and for each read of a handshake
     * @param onClose runs once, when the connection closes
     */
    public HttpConnection(int headerBytesMax, Duration stepMax, Runnable onClose) {
        this.headerBytesMax = headerBytesMax;
        this.stepMax = stepMax;
        this.onClose = onClose;
    }

    /**
     * Connects. If this or {@link #startTls} fails, the caller may try another address.
     *
     * @throws UpstreamException nothing was sent
     * @throws InterruptedIOException the thread was interrupted
     */
    public void connect(InetSocketAddress address, Optional<Long> deadline)
            throws InterruptedIOException {
        if (address.isUnresolved()) {
            throw UpstreamException.unknownHost(address.getHostString());
        }
        try {
            plain.close();
            plain = new Socket();
            if (closed.get()) {
                plain.close();
            }
            plain.setOption(StandardSocketOptions.TCP_NODELAY, true);
            plain.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
            for (var option : KeepAlive.DEFAULT.socketOptions().entrySet()) {
                plain.setOption(option.getKey(), option.getValue());
            }
            plain.connect(address, requireMillis(deadline));
            use(plain);
        } catch (IOException e) {
            requireUninterrupted();
            int _ = requireMillis(deadline);
            throw new UpstreamException(
                    Reason.UNREACHABLE, "dial tcp " + text(address) + ": " + describeConnect(e), e);
        }
    }

    /**
     * Continues in TLS, which may be inside a proxy's TLS.
     *
     * @throws UpstreamException the handshake failed
     * @throws InterruptedIOException the thread was interrupted
     */
    public void startTls(Handshake handshake, Optional<Long> deadline)
            throws InterruptedIOException {
        try {
            socket.setSoTimeout(requireMillis(deadline));
            use(handshake.complete(socket));
        } catch (SocketTimeoutException e) {
            int _ = requireMillis(deadline);
            throw new UpstreamException(Reason.TLS, "net/http: TLS handshake timeout", e);
        } catch (IOException e) {
            requireUninterrupted();
            throw new UpstreamException(Reason.TLS, describeTls(e), e);
        }
    }

    private void use(Socket next) throws IOException {
        socket = next;
        in = next.getInputStream();
        out = next.getOutputStream();
    }

    /**
     * The time that the next step may take.
     *
     * @throws UpstreamException the deadline has passed
     */
    private int requireMillis(Optional<Long> deadline) {
        long left =
                deadline.map(end -> TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime()))
                        .orElse(Long.MAX_VALUE);
        if (left <= 0) {
            throw new UpstreamException(
                    Reason.NO_REPLY, "net/http: request canceled while waiting for connection");
        }
        return Math.clamp(Math.min(stepMax.toMillis(), left), 1, Integer.MAX_VALUE);
    }

    private static void requireUninterrupted() throws InterruptedIOException {
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("interrupted while connecting");
        }
    }

    private static String describeConnect(IOException failure) {
        return switch (failure) {
            case SocketTimeoutException _ -> "i/o timeout";
            case NoRouteToHostException _ -> "connect: no route to host";
            case ConnectException e when String.valueOf(e.getMessage()).contains("refused") ->
                    "connect: connection refused";
            case IOException e -> "connect: " + e.getMessage();
        };
    }

    private String describeTls(IOException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateException) {
                return "tls: failed to verify certificate: x509: " + cause.getMessage();
            }
        }
        return failure instanceof SSLException
                ? "remote error: tls: " + failure.getMessage()
                : "read tcp "
                        + text((InetSocketAddress) plain.getRemoteSocketAddress())
                        + ": "
                        + failure.getMessage();
    }

    private static String text(InetSocketAddress address) {
        String host = address.getAddress().getHostAddress();
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + address.getPort();
    }

    /** Sends a request's head. An earlier request's reply must have been read to its end. */
    public void send(HttpRequest head) throws IOException {
        boolean bodiless =
                head.method().equals(HttpMethod.HEAD) || head.method().equals(HttpMethod.CONNECT);
        codec =
                new EmbeddedChannel(
                        new HttpRequestEncoder(), new ResponseDecoder(bodiless, headerBytesMax));
        codec.config().setAllocator(COLLECTED);
        headRead = false;
        bodyEnded = false;
        codec.writeOutbound(head);
        ByteBuf bytes = codec.readOutbound();
        out.write(ByteBufUtil.getBytes(bytes));
        bytes.release();
        out.flush();
    }

    /**
     * Waits for the head of the reply; interim responses (1xx) are skipped.
     *
     * @throws UpstreamException it did not come in time, or is no HTTP
     * @throws IOException the connection broke
     */
    public HttpResponse readHead(Optional<Long> deadline) throws IOException {
        while (true) {
            var part = next(deadline).orElseThrow(() -> new IOException("EOF"));
            if (part instanceof HttpResponse head && !goesOn(head)) {
                headRead = true;
                return head;
            }
            ReferenceCountUtil.release(part);
        }
    }

    private static boolean goesOn(HttpResponse head) {
        return head.status().codeClass() == HttpStatusClass.INFORMATIONAL
                && !head.status().equals(HttpResponseStatus.SWITCHING_PROTOCOLS);
    }

    /**
     * The next piece of the reply's body; empty at its end.
     *
     * @throws UpstreamException it did not come in time
     * @throws IOException the connection broke, or the reply was cut off
     */
    public Optional<byte[]> readBody(Optional<Long> deadline) throws IOException {
        while (!bodyEnded) {
            var part = nextOfBody(deadline);
            if (!(part instanceof HttpContent content)) {
                ReferenceCountUtil.release(part);
                continue;
            }
            byte[] bytes = ByteBufUtil.getBytes(content.content());
            content.release();
            bodyEnded = content instanceof LastHttpContent;
            if (bytes.length > 0) {
                return Optional.of(bytes);
            }
        }
        return Optional.empty();
    }

    private HttpObject nextOfBody(Optional<Long> deadline) throws IOException {
        try {
            return next(deadline).orElseThrow(() -> new IOException("the reply was cut off"));
        } catch (UpstreamException e) {
            if (e.reason() == Reason.NO_REPLY) {
                throw e;
            }
            throw new IOException(e.getMessage(), e);
        }
    }

    private Optional<HttpObject> next(Optional<Long> deadline) throws IOException {
        while (true) {
            HttpObject part = codec.readInbound();
            if (part != null) {
                if (part.decoderResult().isFailure()) {
                    ReferenceCountUtil.release(part);
                    throw new UpstreamException(
                            Reason.BAD_REPLY,
                            "malformed HTTP response: "
                                    + part.decoderResult().cause().getMessage());
                }
                return Optional.of(part);
            }
            if (ended) {
                return Optional.empty();
            }
            int count = read(deadline);
            if (count < 0) {
                ended = true;
                codec.finish();
            } else {
                codec.writeInbound(Unpooled.copiedBuffer(buffer, 0, count));
            }
        }
    }

    private int read(Optional<Long> deadline) throws IOException {
        if (deadline.isEmpty()) {
            socket.setSoTimeout(0);
            return in.read(buffer);
        }
        long leftMillis = TimeUnit.NANOSECONDS.toMillis(deadline.get() - System.nanoTime());
        try {
            if (leftMillis > 0) {
                socket.setSoTimeout((int) Math.min(leftMillis, Integer.MAX_VALUE));
                return in.read(buffer);
            }
        } catch (SocketTimeoutException _) {
            // Told below.
        }
        throw new UpstreamException(
                Reason.NO_REPLY,
                headRead
                        ? "net/http: request canceled (Client.Timeout or context cancellation while"
                                + " reading body)"
                        : "net/http: timeout awaiting response headers");
    }

    /**
     * Bytes after a 101; empty where the other server ends.
     *
     * @throws SocketTimeoutException none came for so long; may be called again
     */
    public Optional<byte[]> readBytes(Duration idleMax) throws IOException {
        ByteBuf early = codec.readInbound();
        while (early != null && !early.isReadable()) {
            early.release();
            early = codec.readInbound();
        }
        if (early != null) {
            byte[] bytes = ByteBufUtil.getBytes(early);
            early.release();
            return Optional.of(bytes);
        }
        socket.setSoTimeout((int) Math.min(idleMax.toMillis(), Integer.MAX_VALUE));
        int count = in.read(buffer);
        return count < 0 ? Optional.empty() : Optional.of(Arrays.copyOf(buffer, count));
    }

    /** Takes what belongs to the head off, so that {@link #readBytes} begins behind it. */
    public void leaveHttp() throws IOException {
        HttpObject part = codec.readInbound();
        if (!(part instanceof LastHttpContent)) {
            throw new IOException("the reply goes on as HTTP");
        }
        ReferenceCountUtil.release(part);
    }

    /** Whether the next piece of the body, or its end, is there already. */
    public boolean hasMoreBody() {
        return bodyEnded || !codec.inboundMessages().isEmpty();
    }

    /** Whether there are bytes to be had by {@link #readBytes} at once. */
    public boolean hasMoreBytes() throws IOException {
        return !codec.inboundMessages().isEmpty() || in.available() > 0;
    }

    public void write(byte[] bytes, int offset, int length) throws IOException {
        out.write(bytes, offset, length);
    }

    public void flush() throws IOException {
        out.flush();
    }

    /** Says that nothing more is sent; what the other server sends is still read. */
    public void shutdownOutput() throws IOException {
        out.flush();
        socket.shutdownOutput();
    }

    /** Ends both ways at once. Waiting reads and writes fail. */
    @Override
    public void close() {
        if (closed.getAndSet(true)) {
            return;
        }
        try {
            // Closing TLS would wait for a thread that is stuck in a write.
            plain.close();
        } catch (IOException _) {
            // It is gone either way.
        }
        onClose.run();
    }
}
