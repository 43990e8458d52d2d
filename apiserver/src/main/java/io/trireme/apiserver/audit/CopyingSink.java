package io.trireme.apiserver.audit;

import io.trireme.apiserver.BodySink;
import io.trireme.apiserver.BodySource;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;

/** A sink that passes a body on and keeps a copy, unless the body is too large for an event. */
final class CopyingSink implements BodySink {
    private final BodySink sink;

    /** Null once the body is too large. */
    private ByteArrayOutputStream copy = new ByteArrayOutputStream();

    CopyingSink(BodySink sink) {
        this.sink = sink;
    }

    AuditedBody body(String mediaType) {
        return copy == null ? AuditedBody.TOO_LARGE : AuditedBody.of(mediaType, copy.toByteArray());
    }

    @Override
    public void write(byte[] chunk) throws IOException {
        keep(chunk, chunk.length);
        sink.write(chunk);
    }

    @Override
    public void write(byte[] buffer, int length) throws IOException {
        keep(buffer, length);
        sink.write(buffer, length);
    }

    @Override
    public boolean relay(BodySource source, Duration limit)
            throws IOException, InterruptedException {
        return sink.relay(
                onMore -> {
                    var chunk = source.poll(onMore);
                    chunk.ifPresent(bytes -> keep(bytes, bytes.length));
                    return chunk;
                },
                limit);
    }

    private void keep(byte[] buffer, int length) {
        if (copy != null && length <= AuditedBody.BYTES_MAX - copy.size()) {
            copy.write(buffer, 0, length);
        } else {
            copy = null;
        }
    }

    @Override
    public void flush() throws IOException {
        sink.flush();
    }

    @Override
    public boolean isOpen() {
        return sink.isOpen();
    }

    @Override
    public void onClose(Runnable action) {
        sink.onClose(action);
    }
}
