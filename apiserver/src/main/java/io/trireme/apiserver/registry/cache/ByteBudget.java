package io.trireme.apiserver.registry.cache;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A number of bytes that threads reserve in arrival order. A reservation that has been waiting for
 * a slow client is revoked when others need its bytes, so slow readers cannot starve fast ones.
 */
public final class ByteBudget {
    private static final long CHECK_NANOS = Duration.ofMillis(100).toNanos();

    private final long bytesMax;
    private final Duration waitMax;
    private final Duration stallMax;
    private final Runnable onRevoked;
    private final ReentrantLock lock = new ReentrantLock();

    // Guarded by lock. Both are in arrival order.
    private final SequencedSet<Reservation> waiting = new LinkedHashSet<>();
    private final SequencedSet<Reservation> sending = new LinkedHashSet<>();
    private long reservedBytes;

    /**
     * @param waitMax how long a caller waits for its bytes
     * @param stallMax how long a reservation may be sending before it can be revoked
     */
    public ByteBudget(long bytesMax, Duration waitMax, Duration stallMax, Runnable onRevoked) {
        this.bytesMax = bytesMax;
        this.waitMax = waitMax;
        this.stallMax = stallMax;
        this.onRevoked = onRevoked;
    }

    /** A budget whose reservations never send, and so are never revoked. */
    public ByteBudget(long bytesMax, Duration waitMax) {
        this(bytesMax, waitMax, Duration.ZERO, () -> {});
    }

    /**
     * Reserves bytes for the calling thread; more than the whole budget counts as the whole budget.
     *
     * @throws ApiStatusException 429 if they are not free in time
     */
    public Reservation reserve(long bytes) throws InterruptedException {
        var reservation = new Reservation(Math.min(bytes, bytesMax));
        long deadline = System.nanoTime() + waitMax.toNanos();
        lock.lockInterruptibly();
        try {
            waiting.add(reservation);
            while (waiting.getFirst() != reservation
                    || reservedBytes + reservation.bytes > bytesMax) {
                long left = deadline - System.nanoTime();
                if (left <= 0) {
                    throw new ApiStatusException(
                            new ApiStatus(
                                    429,
                                    "TooManyRequests",
                                    "the memory for large objects is in use, please try again later",
                                    Optional.empty()));
                }
                if (waiting.getFirst() == reservation) {
                    revokeStalled(reservation.bytes);
                    left = Math.min(left, CHECK_NANOS);
                }
                var _ = reservation.turn.awaitNanos(left);
            }
            reservedBytes += reservation.bytes;
            return reservation;
        } finally {
            waiting.remove(reservation);
            wakeFirst();
            lock.unlock();
        }
    }

    private void wakeFirst() {
        if (!waiting.isEmpty()) {
            waiting.getFirst().turn.signal();
        }
    }

    /** Revokes the oldest stalled reservations until their bytes make up for what is missing. */
    private void revokeStalled(long wantedBytes) {
        long missing = reservedBytes + wantedBytes - bytesMax;
        long now = System.nanoTime();
        for (var holder : sending) {
            if (missing <= 0) {
                return;
            }
            if (now - holder.sendingSince < stallMax.toNanos()) {
                continue;
            }
            missing -= holder.bytes;
            if (!holder.revoked) {
                holder.revoked = true;
                holder.owner.interrupt();
                onRevoked.run();
            }
        }
    }

    /** A write to a client. */
    public interface Write {
        void run() throws IOException;
    }

    /** Reserved bytes; used by the thread that reserved them. */
    public final class Reservation implements AutoCloseable {
        private final long bytes;
        private final Thread owner = Thread.currentThread();
        private final Condition turn = lock.newCondition();

        // Guarded by lock.
        private long sendingSince;
        private long sentNanos;
        private boolean revoked;

        private Reservation(long bytes) {
            this.bytes = bytes;
        }

        /** From now on the owner only writes to its client; a revocation interrupts that write. */
        public void startSending() {
            lock.lock();
            try {
                sendingSince = System.nanoTime() - sentNanos;
                sending.add(this);
            } finally {
                lock.unlock();
            }
        }

        /**
         * Runs one of several writes, between which the owner does work that must not be
         * interrupted. Their durations add up.
         *
         * @throws IOException also if the reservation was revoked meanwhile
         */
        public void send(Write write) throws IOException {
            boolean lost;
            startSending();
            try {
                write.run();
            } finally {
                lost = stopSending();
            }
            if (lost) {
                throw new InterruptedIOException("the client reads too slowly");
            }
        }

        /** Returns whether the reservation is revoked. */
        private boolean stopSending() {
            lock.lock();
            try {
                sending.remove(this);
                sentNanos = System.nanoTime() - sendingSince;
                if (revoked) {
                    // The interrupt was meant for the write alone.
                    var _ = Thread.interrupted();
                }
                return revoked;
            } finally {
                lock.unlock();
            }
        }

        @Override
        public void close() {
            lock.lock();
            try {
                var _ = stopSending();
                reservedBytes -= bytes;
                wakeFirst();
            } finally {
                lock.unlock();
            }
        }
    }
}
