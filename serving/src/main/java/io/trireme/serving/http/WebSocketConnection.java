package io.trireme.serving.http;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.UpgradedConnection;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The server's side of a WebSocket (RFC 6455) on which both sides send, for blocking code.
 *
 * <p>One thread reads; any thread may send. Messages are read as streams, so a message of any size
 * takes constant memory and a slow reader holds the client back. Netty's decoder is not used
 * because it buffers whole frames.
 */
public final class WebSocketConnection {
    private static final String ACCEPT_SUFFIX = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
    private static final int CONTINUATION = 0;
    private static final int TEXT = 1;
    private static final int BINARY = 2;
    private static final int CLOSE = 8;
    private static final int PING = 9;
    private static final int PONG = 10;
    private static final int SHORT_LENGTH_MAX = 125;
    private static final byte[] NORMAL_CLOSURE = {0x03, (byte) 0xe8};

    private final UpgradedConnection connection;
    private final DataInputStream input;
    private final ReentrantLock sending = new ReentrantLock();

    /** Guarded by {@link #sending}. */
    private boolean closeSent;

    // The state of the current data frame, owned by the reading thread.
    private final byte[] mask = new byte[4];
    private long frameBytesRead;
    private long frameBytes;
    private boolean lastFrame = true;

    public WebSocketConnection(UpgradedConnection connection) {
        this.connection = connection;
        this.input = new DataInputStream(connection.input());
    }

    /** The subprotocols that the client offers, in its order. */
    public static List<String> offeredProtocols(ApiRequest request) {
        return request.headers().all("Sec-WebSocket-Protocol").stream()
                .flatMap(header -> Arrays.stream(header.split(",", -1)))
                .map(String::strip)
                .toList();
    }

    /**
     * The headers of the 101 that accepts a handshake.
     *
     * @throws ApiStatusException 400 if the request is not a valid handshake
     */
    public static HttpHeaders accept(ApiRequest request, String protocol) {
        String key = request.headers().first("Sec-WebSocket-Key").orElse("");
        if (!request.method().equals("GET")
                || !request.asksForWebSocket()
                || key.isEmpty()
                || !request.headers().all("Sec-WebSocket-Version").contains("13")) {
            throw new ApiStatusException(
                    ApiStatus.badRequest(
                            "a WebSocket handshake needs GET, Sec-WebSocket-Key and Sec-WebSocket-Version 13"));
        }
        return HttpHeaders.of("Upgrade", "websocket")
                .and("Connection", "Upgrade")
                .and("Sec-WebSocket-Accept", acceptValue(key))
                .and("Sec-WebSocket-Protocol", protocol);
    }

    private static String acceptValue(String key) {
        try {
            byte[] digest =
                    MessageDigest.getInstance("SHA-1")
                            .digest((key + ACCEPT_SUFFIX).getBytes(US_ASCII));
            return Base64.getEncoder().encodeToString(digest);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-1", e);
        }
    }

    /**
     * Skips what is left of the current message and waits for the next one. Pings are answered
     * meanwhile.
     *
     * @return false if the client has closed the WebSocket
     */
    public boolean nextMessage() throws IOException {
        while (nextPayload()) {
            input.skipNBytes(frameBytes - frameBytesRead);
            frameBytesRead = frameBytes;
        }
        return nextDataFrame();
    }

    /**
     * Reads from the current message.
     *
     * @return the number of bytes, or -1 at the end of the message
     */
    public int read(byte[] buffer) throws IOException {
        if (!nextPayload()) {
            return -1;
        }
        int length =
                input.read(buffer, 0, (int) Math.min(buffer.length, frameBytes - frameBytesRead));
        if (length < 0) {
            throw new EOFException("the WebSocket ended within a frame");
        }
        for (int i = 0; i < length; i++) {
            buffer[i] ^= mask[(int) (frameBytesRead + i) & 3];
        }
        frameBytesRead += length;
        return length;
    }

    /** Advances to a frame with unread bytes; false at the end of the message. */
    private boolean nextPayload() throws IOException {
        while (frameBytesRead == frameBytes) {
            if (lastFrame) {
                return false;
            }
            if (!nextDataFrame()) {
                throw new EOFException("the WebSocket ended within a message");
            }
        }
        return true;
    }

    private boolean nextDataFrame() throws IOException {
        for (int first = input.read(); first >= 0; first = input.read()) {
            int opcode = first & 0x7f; // With the reserved bits, which must be zero.
            boolean last = (first & 0x80) != 0;
            long length = readLength();
            input.readFully(mask);
            if (lastFrame ? (opcode == TEXT || opcode == BINARY) : opcode == CONTINUATION) {
                frameBytes = length;
                frameBytesRead = 0;
                lastFrame = last;
                return true;
            }
            if (opcode < CLOSE || opcode > PONG || !last || length > SHORT_LENGTH_MAX) {
                throw new ProtocolException("unexpected WebSocket frame with opcode " + opcode);
            }
            byte[] payload = readControlPayload((int) length);
            if (opcode == CLOSE) {
                sendClose();
                return false;
            }
            if (opcode == PING) {
                sendFrame(PONG, payload);
            }
        }
        return false;
    }

    private long readLength() throws IOException {
        int second = input.readUnsignedByte();
        if ((second & 0x80) == 0) {
            throw new ProtocolException("the client's WebSocket frame is not masked");
        }
        long length =
                switch (second & 0x7f) {
                    case 126 -> input.readUnsignedShort();
                    case 127 -> input.readLong();
                    default -> second & 0x7f;
                };
        if (length < 0) {
            throw new ProtocolException("the WebSocket frame has a negative length");
        }
        return length;
    }

    private byte[] readControlPayload(int length) throws IOException {
        byte[] payload = new byte[length];
        input.readFully(payload);
        for (int i = 0; i < length; i++) {
            payload[i] ^= mask[i & 3];
        }
        return payload;
    }

    /** Sends a binary message; blocks while the client is slow. Dropped after the Close frame. */
    public void send(byte[] message) throws IOException {
        sendFrame(BINARY, message);
    }

    /** Sends the Close frame, once. */
    public void sendClose() throws IOException {
        sendFrame(CLOSE, NORMAL_CLOSURE);
    }

    private void sendFrame(int opcode, byte[] payload) throws IOException {
        int length = payload.length;
        int lengthBytes = length <= SHORT_LENGTH_MAX ? 0 : length <= 0xffff ? 2 : 8;
        var frame = ByteBuffer.allocate(2 + lengthBytes + length).put((byte) (0x80 | opcode));
        switch (lengthBytes) {
            case 0 -> frame.put((byte) length);
            case 2 -> frame.put((byte) 126).putShort((short) length);
            default -> frame.put((byte) 127).putLong(length);
        }
        frame.put(payload);
        sending.lock();
        try {
            if (!closeSent) {
                closeSent = opcode == CLOSE;
                connection.write(frame.array());
                connection.flush();
            }
        } finally {
            sending.unlock();
        }
    }
}
