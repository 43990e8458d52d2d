package io.trireme.serving.http;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The bytes that the bodies of all present requests may hold together. Small bodies have a reserve
 * of an eighth above the limit, so that a few dozen large uploads do not stop Lease renewals.
 */
final class BodyBudget {
    private static final int SMALL_BYTES_MAX = 64 << 10;

    private final long bytesMax;
    private final AtomicLong used = new AtomicLong();

    BodyBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /**
     * @param bodyBytes the size of the whole body, as far as it is known
     */
    boolean reserve(int bytes, int bodyBytes) {
        long limit = bodyBytes <= SMALL_BYTES_MAX ? bytesMax + bytesMax / 8 : bytesMax;
        if (used.addAndGet(bytes) > limit) {
            used.addAndGet(-bytes);
            return false;
        }
        return true;
    }

    void release(int bytes) {
        used.addAndGet(-bytes);
    }

    long usedBytes() {
        return used.get();
    }
}
