package io.trireme.store.etcd;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * A request body as a sequence of JSON objects. It only finds where each ends, and bounds its size
 * before a parser sees it.
 */
final class JsonObjects {
    /** A parsed value takes a hundred bytes of heap, however short its text is. */
    private static final int VALUES_MAX = 1 << 17;

    private static final int DEPTH_MAX = 100;

    private final RequestBody body;
    private final int bytesMax;
    private byte[] buffer = new byte[0];
    private int position;

    JsonObjects(RequestBody body, int bytesMax) {
        this.body = body;
        this.bytesMax = bytesMax;
    }

    /**
     * Waits for the next object, and returns none at the end of the body.
     *
     * @throws StatusRuntimeException if something else follows, or the object is too large
     */
    Optional<String> next() throws InterruptedException {
        while (fill() && " \t\r\n".indexOf(buffer[position]) >= 0) {
            position++;
        }
        if (!fill()) {
            return Optional.empty();
        }
        if (buffer[position] != '{') {
            throw GatewayJson.invalid("a request must be a JSON object");
        }
        var text = new ByteArrayOutputStream();
        var scan = new Scan();
        do {
            if (!fill()) {
                throw GatewayJson.invalid("unexpected EOF");
            }
            int start = position;
            do {
                scan.accept(buffer[position++]);
            } while (scan.depth > 0 && position < buffer.length);
            if (text.size() + position - start > bytesMax) {
                throw tooLarge(bytesMax + " bytes");
            }
            text.write(buffer, start, position - start);
        } while (scan.depth > 0);
        return Optional.of(text.toString(StandardCharsets.UTF_8));
    }

    private boolean fill() throws InterruptedException {
        if (position == buffer.length) {
            buffer = body.take();
            position = 0;
        }
        return position < buffer.length;
    }

    private static StatusRuntimeException tooLarge(String limit) {
        return Status.RESOURCE_EXHAUSTED
                .withDescription("trireme: a JSON request has at most " + limit)
                .asRuntimeException();
    }

    private static final class Scan {
        private int depth;
        private int values;
        private boolean inString;
        private boolean escaped;

        /** The last byte outside of a string. */
        private byte previous;

        void accept(byte next) {
            if (inString) {
                inString = escaped || next != '"';
                escaped = !escaped && next == '\\';
                return;
            }
            switch (next) {
                case '"' -> {
                    // Protobuf's parser would take it as a part of an unquoted word.
                    if ("{[,: \t\r\n".indexOf(previous) < 0) {
                        throw invalid(next);
                    }
                    inString = true;
                }
                case '{', '[' -> {
                    depth++;
                    values++;
                }
                case '}', ']' -> depth--;
                case ',' -> values++;
                // Protobuf's parser also accepts comments, single quotes and semicolons, with
                // which it would see other strings and more values than this scan.
                case '\'', '/', '#', ';' -> throw invalid(next);
                default -> {}
            }
            previous = next;
            if (depth > DEPTH_MAX) {
                throw tooLarge(DEPTH_MAX + " levels");
            }
            if (values > VALUES_MAX) {
                throw tooLarge(VALUES_MAX + " values");
            }
        }

        private static StatusRuntimeException invalid(byte character) {
            return GatewayJson.invalid("invalid character '%c'".formatted(character));
        }
    }
}
