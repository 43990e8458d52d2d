package io.trireme.serving.http;

import io.trireme.apiserver.BodySink;
import io.trireme.apiserver.BodySource;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/**
 * The sink of a streamed body. It holds the first bytes back: a body that stays short is sent with
 * its length, one that grows past {@link #GZIP_ABOVE_BYTES} is compressed if the client takes that,
 * and one that is flushed (a watch) goes out as it comes.
 */
final class ReplyBody implements BodySink, AutoCloseable {
    /** Kubernetes compresses bodies that are larger than this. */
    static final int GZIP_ABOVE_BYTES = 128 * 1024;

    private static final int GZIP_BUFFER_BYTES = 32 * 1024;

    /** Sends the head, once the form of the body is known. */
    interface Head {
        void send(boolean gzip, int lengthBytes) throws IOException;
    }

    static final int LENGTH_UNKNOWN = -1;

    private final ReplyChannel channel;
    private final FanOut fanOut;
    private final Semaphore bulkPermits;
    private final Head head;
    private final boolean gzipAccepted;
    private ByteArrayOutputStream held = new ByteArrayOutputStream(1024);
    private OutputStream compressed;
    private boolean bulk;

    ReplyBody(
            ReplyChannel channel,
            FanOut fanOut,
            Semaphore bulkPermits,
            Head head,
            boolean gzipAccepted) {
        this.bulkPermits = bulkPermits;
        this.fanOut = fanOut;
        this.channel = channel;
        this.head = head;
        this.gzipAccepted = gzipAccepted;
    }

    @Override
    public void write(byte[] chunk) throws IOException {
        if (!isHeld(chunk, chunk.length)) {
            send(chunk);
        }
    }

    @Override
    public void write(byte[] buffer, int length) throws IOException {
        if (isHeld(buffer, length)) {
            return;
        }
        if (compressed != null) {
            compressed.write(buffer, 0, length);
        } else {
            channel.copyBody(buffer, 0, length);
        }
    }

    /** Takes bytes to hold them back; if they are too many, sends what was held before. */
    private boolean isHeld(byte[] buffer, int length) throws IOException {
        if (held == null) {
            return false;
        }
        if (!channel.isOpen()) {
            throw new IOException("the client is gone or the server is stopping");
        }
        if (held.size() + length <= GZIP_ABOVE_BYTES) {
            held.write(buffer, 0, length);
            return true;
        }
        bulk = bulkPermits.tryAcquire();
        channel.bulk(bulk);
        commit(gzipAccepted);
        return false;
    }

    @Override
    public void flush() throws IOException {
        if (held != null) {
            commit(false);
        }
        if (compressed != null) {
            compressed.flush();
        }
        channel.flush();
        endBulk();
    }

    @Override
    public boolean relay(BodySource source, Duration limit)
            throws IOException, InterruptedException {
        if (held != null || bulk) {
            flush();
        }
        new Relay(channel, this::sendWhole, source, fanOut).run(limit);
        return true;
    }

    /** Leaves nothing in the compressor. */
    private void sendWhole(byte[] chunk) throws IOException {
        send(chunk);
        if (compressed != null) {
            compressed.flush();
        }
    }

    @Override
    public boolean isOpen() {
        return channel.isOpen();
    }

    @Override
    public void onClose(Runnable action) {
        channel.onClose(action);
    }

    void finish() throws IOException {
        if (held != null) {
            byte[] whole = held.toByteArray();
            held = null;
            head.send(false, whole.length);
            channel.writeBody(whole);
        } else if (compressed != null) {
            compressed.close();
        }
        endBulk();
        channel.finish();
    }

    /** Keeps the permit until the client has read what it allowed. */
    private void endBulk() throws IOException {
        if (bulk) {
            channel.bulk(false);
            channel.awaitCapacity();
            close();
        }
    }

    @Override
    public void close() {
        if (bulk) {
            bulk = false;
            bulkPermits.release();
        }
    }

    private void commit(boolean gzip) throws IOException {
        byte[] first = held.toByteArray();
        held = null;
        head.send(gzip, LENGTH_UNKNOWN);
        if (gzip) {
            compressed = new FastGzip(new ChannelStream(channel));
        }
        send(first);
    }

    private void send(byte[] chunk) throws IOException {
        if (compressed != null) {
            compressed.write(chunk);
        } else {
            channel.writeBody(chunk);
        }
    }

    /** Level 1, as Kubernetes: most of the gain for a fraction of the time. */
    static final class FastGzip extends GZIPOutputStream {
        FastGzip(OutputStream out) throws IOException {
            super(out, GZIP_BUFFER_BYTES, true);
            def.setLevel(Deflater.BEST_SPEED);
        }
    }

    private static final class ChannelStream extends OutputStream {
        private final ReplyChannel channel;

        ChannelStream(ReplyChannel channel) {
            this.channel = channel;
        }

        @Override
        public void write(int single) throws IOException {
            channel.writeBody(new byte[] {(byte) single});
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            // The deflater uses its buffer again.
            channel.copyBody(bytes, offset, length);
        }
    }
}
