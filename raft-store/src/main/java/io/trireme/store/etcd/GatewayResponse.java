package io.trireme.store.etcd;

import com.google.protobuf.Message;

import io.grpc.Status;
import io.netty.handler.codec.http.HttpResponseStatus;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * The HTTP response of one gateway call. It blocks while the client does not read, and prints a
 * large message piece by piece, so that its JSON is never in memory as a whole. Each method throws
 * {@link IOException} once the client has gone.
 */
final class GatewayResponse {
    private static final int CHUNK_LENGTH = 32 << 10;

    private final HttpExchange exchange;
    private final boolean stream;
    private final Chunks out = new Chunks();
    private HttpResponseStatus httpStatus = HttpResponseStatus.OK;
    private boolean begun;

    /** The response of a unary call, which is sent only if the call succeeds. */
    private Message held;

    GatewayResponse(HttpExchange exchange, boolean stream) {
        this.exchange = exchange;
        this.stream = stream;
    }

    void message(Message message) throws IOException {
        if (stream) {
            GatewayJson.printResult(message, out);
            out.flush(false);
        } else {
            held = message;
        }
    }

    /** The status decides the HTTP code unless a stream has already sent a message. */
    void finish(Status status) throws IOException {
        httpStatus = GatewayJson.httpStatus(status);
        if (!status.isOk()) {
            out.append(stream ? GatewayJson.streamError(status) : GatewayJson.error(status));
        } else if (!stream) {
            GatewayJson.print(held, out);
        }
        out.flush(true);
    }

    private final class Chunks implements Appendable {
        private StringBuilder pending = new StringBuilder();

        @Override
        public Appendable append(CharSequence text) throws IOException {
            pending.append(text);
            if (pending.length() >= CHUNK_LENGTH) {
                flush(false);
            }
            return this;
        }

        @Override
        public Appendable append(CharSequence text, int start, int end) throws IOException {
            return append(text.subSequence(start, end));
        }

        @Override
        public Appendable append(char character) {
            pending.append(character);
            return this;
        }

        void flush(boolean last) throws IOException {
            byte[] content = pending.toString().getBytes(StandardCharsets.UTF_8);
            pending = new StringBuilder();
            if (!begun) {
                begun = true;
                // Clients such as Patroni read a stream only if it is chunked.
                exchange.sendHead(
                        httpStatus,
                        last && !stream
                                ? Map.of(
                                        "content-type",
                                        "application/json",
                                        "content-length",
                                        Integer.toString(content.length))
                                : Map.of("content-type", "application/json"));
            }
            if (!exchange.send(content, last).join()) {
                throw new IOException("the client has disconnected");
            }
        }
    }
}
