package io.trireme.apiserver.registry.connect;

import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.BodySink;
import io.trireme.apiserver.BodyWriter;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.upstream.UpstreamReply;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Locale;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.zip.GZIPInputStream;

/** A proxied HTML page, streamed to the client uncompressed and with its links rewritten. */
record ProxiedPage(UpstreamReply upstream, UnaryOperator<String> rewriter) implements BodyWriter {
    /** Responses without a whole body. */
    private static final Set<Integer> PARTIAL = Set.of(101, 204, 206, 304);

    private static final Set<String> ENCODINGS = Set.of("", "gzip");
    private static final Set<String> OUTDATED_HEADERS =
            Set.of("content-length", "content-encoding");

    /** Whether a response is HTML in an encoding that can be read. Redirects are left alone. */
    static boolean isRewritable(UpstreamReply reply) {
        String type = reply.headers().first("Content-Type").orElse("").split(";", 2)[0];
        return type.strip().equalsIgnoreCase("text/html")
                && !PARTIAL.contains(reply.status())
                && !reply.headers().has("Location")
                && ENCODINGS.contains(encoding(reply));
    }

    private static String encoding(UpstreamReply reply) {
        return reply.headers().first("Content-Encoding").orElse("").toLowerCase(Locale.ROOT);
    }

    ApiReply reply(HttpHeaders headers) {
        var kept = HttpHeaders.builder();
        headers.forEach((name, value) -> {
            if (!OUTDATED_HEADERS.contains(name.toLowerCase(Locale.ROOT))) {
                kept.add(name, value);
            }
        });
        return new ApiReply.Streaming(upstream.status(), kept.build(), this);
    }

    @Override
    public void writeTo(BodySink sink) throws IOException {
        sink.onClose(upstream::close);
        var out = new BufferedOutputStream(new Output(sink));
        try (upstream;
                var in = decoded(new Input(upstream, out))) {
            HtmlLinks.rewrite(new BufferedInputStream(in), out, rewriter);
            out.flush();
        }
    }

    private InputStream decoded(InputStream body) throws IOException {
        return encoding(upstream).isEmpty() ? body : new GZIPInputStream(body);
    }

    @Override
    public void abandon() {
        upstream.close();
    }

    /** The backend's body. The output is flushed before each wait, so a slow page still streams. */
    private static final class Input extends InputStream {
        private final UpstreamReply upstream;
        private final OutputStream out;
        private ByteBuffer piece = ByteBuffer.allocate(0);
        private boolean ended;

        Input(UpstreamReply upstream, OutputStream out) {
            this.upstream = upstream;
            this.out = out;
        }

        private boolean fill() throws IOException {
            while (!ended && !piece.hasRemaining()) {
                out.flush();
                var next = upstream.next();
                ended = next.isEmpty();
                piece = next.map(ByteBuffer::wrap).orElse(piece);
            }
            return !ended;
        }

        @Override
        public int read() throws IOException {
            return fill() ? piece.get() & 0xff : -1;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            if (!fill()) {
                return -1;
            }
            int count = Math.min(length, piece.remaining());
            piece.get(into, offset, count);
            return count;
        }
    }

    private static final class Output extends OutputStream {
        private final BodySink sink;

        Output(BodySink sink) {
            this.sink = sink;
        }

        @Override
        public void write(int one) throws IOException {
            sink.write(new byte[] {(byte) one});
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            sink.write(Arrays.copyOfRange(bytes, offset, offset + length));
        }

        @Override
        public void flush() throws IOException {
            sink.flush();
        }
    }
}
