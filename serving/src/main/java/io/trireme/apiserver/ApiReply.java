package io.trireme.apiserver;

import static java.util.Objects.requireNonNull;

import java.io.IOException;

/** The response to a request. */
public sealed interface ApiReply {
    /** The HTTP status code. */
    int status();

    HttpHeaders headers();

    /** A response with a complete body. The body is not copied, and must not be modified. */
    @SuppressWarnings("ArrayRecordComponent") // bodies are large and never compared
    record Full(int status, HttpHeaders headers, byte[] body) implements ApiReply {
        public Full {
            requireNonNull(headers, "headers");
            requireNonNull(body, "body");
        }
    }

    /** A successful response with a JSON body. */
    static Full json(byte[] body) {
        return new Full(200, HttpHeaders.of("Content-Type", "application/json"), body);
    }

    /** A response whose body is written as it is produced: long lists and watches. */
    record Streaming(int status, HttpHeaders headers, BodyWriter writer) implements ApiReply {
        public Streaming {
            requireNonNull(headers, "headers");
            requireNonNull(writer, "writer");
        }
    }

    /**
     * A WebSocket (RFC 6455) on which only the server sends. A request that is not a WebSocket
     * handshake is rejected.
     *
     * @param cut where one message ends and the next begins
     */
    record Messages(HttpHeaders headers, Cut cut, BodyWriter writer) implements ApiReply {
        public Messages {
            requireNonNull(headers, "headers");
            requireNonNull(cut, "cut");
            requireNonNull(writer, "writer");
        }

        @Override
        public int status() {
            return 101;
        }
    }

    /** How a body is split into WebSocket messages. */
    enum Cut {
        /** Each line is a text message. */
        LINES,
        /** Each frame is a binary message. Its four-byte length prefix is not sent. */
        FRAMES,
        /**
         * Each write is a binary message, or its Base64 if the client asks for {@code
         * base64.binary.k8s.io}, as browsers do.
         */
        PIECES
    }

    /**
     * A protocol upgrade (101, RFC 9110 §7.8). After the headers, the connection belongs to the
     * conversation. It needs HTTP/1.1, and is rejected over HTTP/2.
     *
     * @param headers with {@code Connection} and {@code Upgrade}, which name the new protocol
     */
    record Upgrade(HttpHeaders headers, Conversation conversation) implements ApiReply {
        public Upgrade {
            requireNonNull(headers, "headers");
            requireNonNull(conversation, "conversation");
        }

        @Override
        public int status() {
            return 101;
        }
    }

    /** The protocol on an upgraded connection. */
    interface Conversation {
        /**
         * Runs the protocol until both sides are done; the connection is closed afterwards. It is
         * called once, on the request's own virtual thread, and may block.
         *
         * @throws IOException if either side disconnected
         */
        void hold(UpgradedConnection client) throws IOException, InterruptedException;

        /** Called instead of {@link #hold} when the connection cannot be upgraded. */
        void abandon();
    }
}
