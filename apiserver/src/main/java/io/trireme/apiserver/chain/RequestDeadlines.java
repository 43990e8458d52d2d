package io.trireme.apiserver.chain;

import io.trireme.apiserver.TimeLeft;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Interrupts requests that take too long. Owns one platform thread, which looks at all that run
 * once a second: a timer for each request would cost more than most of them need for their work.
 * Its looks are what is counted. A process that stood still has made none, and a request that
 * waited for it has not taken too long.
 */
final class RequestDeadlines implements AutoCloseable {
    private static final Duration LOOK_EVERY = Duration.ofSeconds(1);

    private final ScheduledThreadPoolExecutor timer;
    private final long looksMax;
    private final AtomicInteger looks = new AtomicInteger();
    private final Set<Guard> running = ConcurrentHashMap.newKeySet();

    /**
     * @param limit rounded up to whole seconds; a request may take a second more
     */
    RequestDeadlines(Duration limit) {
        this.looksMax = looksWithin(limit);
        this.timer =
                new ScheduledThreadPoolExecutor(
                        1, Thread.ofPlatform().daemon().name("request-deadlines").factory());
        long millis = LOOK_EVERY.toMillis();
        var _ = timer.scheduleWithFixedDelay(this::look, millis, millis, TimeUnit.MILLISECONDS);
    }

    private static long looksWithin(Duration limit) {
        return limit.plus(LOOK_EVERY).minusNanos(1).toSeconds();
    }

    private void look() {
        int look = looks.incrementAndGet();
        for (var guard : running) {
            if (look - guard.begunAtLook > guard.looksAllowed) {
                guard.fire();
            }
        }
    }

    /** Watches the calling thread until the returned guard is closed. */
    Guard guard() {
        var guard = new Guard(Thread.currentThread(), looks.get());
        running.add(guard);
        return guard;
    }

    /** For a request that may take any time. */
    Guard none() {
        return new Guard(Thread.currentThread(), 0);
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }

    /** After close the thread is not interrupted any more, and not left interrupted by this. */
    final class Guard implements AutoCloseable, TimeLeft {
        private final Thread thread;
        private final int begunAtLook;
        private volatile long looksAllowed = looksMax;
        private boolean fired;
        private boolean over;

        private Guard(Thread thread, int begunAtLook) {
            this.thread = thread;
            this.begunAtLook = begunAtLook;
        }

        /** Applies the client's own limit, if it is below the server's. */
        void shorten(Duration limit) {
            looksAllowed = Math.min(looksMax, looksWithin(limit));
        }

        @Override
        public Duration cap(Duration limit) {
            if (!running.contains(this)) {
                return limit;
            }
            // Rounded up: a webhook that gave up before this guard fires might be ignored.
            long looksLeft = looksAllowed + 1 - (looks.get() - begunAtLook);
            var left = Duration.ofSeconds(Math.max(1, looksLeft));
            return left.compareTo(limit) < 0 ? left : limit;
        }

        synchronized boolean hasExpired() {
            return fired;
        }

        private synchronized void fire() {
            if (!over && !fired) {
                fired = true;
                thread.interrupt();
            }
        }

        @Override
        public void close() {
            running.remove(this);
            synchronized (this) {
                over = true;
                if (fired) {
                    // The interrupt was ours, and perhaps nobody took it.
                    var _ = Thread.interrupted();
                }
            }
        }
    }
}
