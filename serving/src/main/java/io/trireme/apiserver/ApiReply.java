package io.trireme.apiserver;

import static java.util.Objects.requireNonNull;

import java.io.IOException;

/** What a request is answered with. */
public sealed interface ApiReply {
    /** The HTTP status code. */
    int status();

    HttpHeaders headers();

    /** A body that is there already; not copied, so nobody may change it. */
    @SuppressWarnings("ArrayRecordComponent") // bodies are large and never compared
    record Full(int status, HttpHeaders headers, byte[] body) implements ApiReply {
        public Full {
            requireNonNull(headers, "headers");
            requireNonNull(body, "body");
        }
    }

    /** A body that is written while it is made: long lists, watches. */
    record Streaming(int status, HttpHeaders headers, BodyWriter writer) implements ApiReply {
        public Streaming {
            requireNonNull(headers, "headers");
            requireNonNull(writer, "writer");
        }
    }

    /**
     * The connection becomes a WebSocket (RFC 6455), on which only the server speaks. Refused where
     * the request is no handshake of one.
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

    /** How a body becomes the messages of a WebSocket. */
    enum Cut {
        /** Each line is a text. */
        LINES,
        /** Bytes before which their length stands in four bytes, which are not sent. */
        FRAMES,
        /**
         * Each piece that is written is a message of bytes, or their Base64 for a client that asks
         * for {@code base64.binary.k8s.io}, as pages in browsers do.
         */
        PIECES
    }

    /**
     * The connection leaves HTTP (101, RFC 9110 §7.8): the head is sent, then all bytes are the
     * conversation's. Only HTTP/1.1 has this; over HTTP/2 it is refused.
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

    /** What is said over a connection that has left HTTP. */
    interface Conversation {
        /**
         * Talks until both sides are done; the connection is closed afterwards. Runs once, on the
         * request's own virtual thread, and may block.
         *
         * @throws IOException one of the sides is gone
         */
        void hold(UpgradedConnection client) throws IOException, InterruptedException;

        /** Called instead of {@link #hold} when the connection cannot leave HTTP. */
        void abandon();
    }
}
