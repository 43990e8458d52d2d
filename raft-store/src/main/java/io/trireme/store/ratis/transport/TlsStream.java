package io.trireme.store.ratis.transport;

import io.netty.util.ReferenceCountUtil;

import org.apache.ratis.util.function.CheckedConsumer;

import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.concurrent.locks.ReentrantLock;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;

/**
 * TLS over a blocking socket. {@code SSLSocket} cannot use BoringSSL, whose handshakes and ciphers
 * need no compiler. One thread reads; any may write.
 */
final class TlsStream extends InputStream {
    /** The most that one record holds (RFC 8446 §5.1). */
    private static final int RECORD_BYTES = 16 << 10;

    /** One record with its overhead, by any engine's count. */
    private static final int PACKET_BYTES = RECORD_BYTES + (2 << 10);

    /** One system call moves so many records. */
    private static final int RECORDS = 4;

    private final Socket socket;
    private final SSLEngine engine;
    private final ByteBuffer received = ByteBuffer.allocate(RECORDS * PACKET_BYTES).flip();
    private final ByteBuffer plain = ByteBuffer.allocate(PACKET_BYTES).flip();

    /** Guards the two fields below. */
    private final ReentrantLock writing = new ReentrantLock();

    private final ByteBuffer unsent = ByteBuffer.allocate(RECORDS * PACKET_BYTES);

    /** It gathers small pieces, because each write below it is a record. */
    private final OutputStream out = new BufferedOutputStream(new Records(), RECORD_BYTES);

    TlsStream(Socket socket, SSLEngine engine) {
        this.socket = socket;
        this.engine = engine;
    }

    /** Returns the application protocol that both ends have agreed on, or null. */
    String handshake() throws IOException {
        engine.beginHandshake();
        try {
            while (engine.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING) {
                step();
            }
        } catch (EOFException e) {
            throw new SSLHandshakeException("the peer ended the handshake", e);
        }
        return engine.getApplicationProtocol();
    }

    /** A peer can also ask for new keys after the handshake. */
    private void step() throws IOException {
        switch (engine.getHandshakeStatus()) {
            case NEED_TASK -> engine.getDelegatedTask().run();
            case NEED_WRAP -> send(_ -> wrap(ByteBuffer.allocate(0)));
            default -> unwrap();
        }
    }

    private void unwrap() throws IOException {
        var result = engine.unwrap(received, plain.compact());
        Status status =
                result.getHandshakeStatus() == HandshakeStatus.FINISHED
                        ? Status.OK
                        : result.getStatus();
        plain.flip();
        if (status == Status.BUFFER_OVERFLOW) {
            throw new SSLException("a record is too large");
        }
        if (status == Status.CLOSED || (status == Status.BUFFER_UNDERFLOW && !receive())) {
            throw new EOFException("the peer closed the connection");
        }
    }

    private boolean receive() throws IOException {
        received.compact();
        int count =
                socket.getInputStream()
                        .read(received.array(), received.position(), received.remaining());
        received.position(received.position() + Math.max(0, count)).flip();
        return count > 0;
    }

    private ByteBuffer awaitPlain() throws IOException {
        while (!plain.hasRemaining()) {
            step();
        }
        return plain;
    }

    @Override
    public int read() throws IOException {
        return Byte.toUnsignedInt(awaitPlain().get());
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        int count = Math.min(length, awaitPlain().remaining());
        plain.get(bytes, offset, count);
        return count;
    }

    /** Sends what a writer writes, with no other bytes in between. */
    void send(CheckedConsumer<OutputStream, IOException> writer) throws IOException {
        writing.lock();
        try {
            writer.accept(out);
            out.flush();
            drain();
        } finally {
            writing.unlock();
        }
    }

    private void wrap(ByteBuffer bytes) throws IOException {
        do {
            if (unsent.remaining() < PACKET_BYTES) {
                drain();
            }
            var result = engine.wrap(bytes, unsent);
            if (result.getStatus() != Status.OK && result.bytesProduced() == 0) {
                throw new SSLException("cannot send: " + result.getStatus());
            }
        } while (bytes.hasRemaining());
    }

    private void drain() throws IOException {
        socket.getOutputStream().write(unsent.array(), 0, unsent.position());
        unsent.clear();
    }

    private final class Records extends OutputStream {
        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value});
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            wrap(ByteBuffer.wrap(bytes, offset, length));
        }
    }

    /** Frees the engine's native memory. The reading thread calls it, once. */
    @Override
    public void close() {
        ReferenceCountUtil.release(engine);
    }
}
