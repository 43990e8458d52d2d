package io.trireme.store.etcd;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;

import java.io.ByteArrayOutputStream;
import java.util.function.IntConsumer;

/**
 * The bytes of a request that have arrived and are not read yet. The event loop adds them, and one
 * thread takes them. The transport bounds them: it receives more only as they are consumed.
 */
final class RequestBody {
    private final IntConsumer consumed;
    private ByteArrayOutputStream arrived = new ByteArrayOutputStream(0);
    private boolean ended;
    private boolean discarded;

    RequestBody(IntConsumer consumed) {
        this.consumed = consumed;
    }

    synchronized void add(ByteBuf content, boolean last) {
        if (discarded) {
            consumed.accept(content.readableBytes());
            return;
        }
        arrived.writeBytes(ByteBufUtil.getBytes(content));
        ended |= last;
        notifyAll();
    }

    /** Waits for more bytes, and returns none at the end of the body. */
    synchronized byte[] take() throws InterruptedException {
        while (arrived.size() == 0 && !ended && !discarded) {
            wait();
        }
        return drain();
    }

    /** Drops what has arrived and what will arrive, and wakes the reader. */
    synchronized void discard() {
        discarded = true;
        drain();
        notifyAll();
    }

    private byte[] drain() {
        byte[] bytes = arrived.toByteArray();
        if (bytes.length > 0) {
            arrived = new ByteArrayOutputStream(0);
            consumed.accept(bytes.length);
        }
        return bytes;
    }
}
