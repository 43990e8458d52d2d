package io.trireme.common.overload;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * Admission control that keeps a server from working for clients that have given up. Thread-safe.
 *
 * <p>A flow's requests run at once until a client abandons one of many. The flow then gets an
 * {@link AdaptiveLimit}, and the newest waiting request runs first. In arrival order, every request
 * would start just before its deadline and miss it. The others wait about as long as their clients
 * do, because an earlier rejection would only bring the retry sooner.
 */
public final class LoadShedder {
    /** For the waiting requests of all flows. Beyond it, a flow's oldest request is shed. */
    static final int WAITING_BYTES_MAX = 32 << 20;

    private static final int REQUEST_OVERHEAD_BYTES = 1 << 10;

    /** One turn of so many goes to the oldest request, if its client is patient. */
    private static final int OLDEST_EVERY = 4;

    private static final ScopedValue<Ticket> CURRENT = ScopedValue.newInstance();

    private final LongSupplier nanoTime;
    private final Runnable onShed;

    // Guarded by this, like the fields of flows and tickets.
    private final Map<Object, Flow> flows = new HashMap<>();
    private long waitingBytes;

    /**
     * @param onShed runs once for each request that is shed
     */
    public LoadShedder(LongSupplier nanoTime, Runnable onShed) {
        this.nanoTime = nanoTime;
        this.onShed = onShed;
    }

    /** The ticket of the request that this thread serves. */
    public static Optional<Ticket> findCurrent() {
        return CURRENT.isBound() ? Optional.of(CURRENT.get()) : Optional.empty();
    }

    /**
     * Adds a request. The caller must close the ticket if it is admitted.
     *
     * @param flowKey equal for the requests that share a limit
     */
    public Ticket enter(Object flowKey, int sizeBytes) {
        Ticket ticket;
        List<Ticket> decided;
        synchronized (this) {
            var flow = flows.computeIfAbsent(flowKey, Flow::new);
            ticket = new Ticket(flow, sizeBytes);
            if (flow.limit == null) {
                flow.start(ticket, ticket.arrivedNanos);
                decided = List.of(ticket);
            } else {
                ticket.rejectionNanos = flow.limit.nextRejectionNanos();
                flow.waiting.add(ticket);
                waitingBytes += ticket.sizeBytes;
                decided = flow.dispatch(ticket.arrivedNanos);
            }
        }
        decided.forEach(Ticket::announce);
        return ticket;
    }

    synchronized int flowCount() {
        return flows.size();
    }

    private final class Flow {
        private final Object key;
        private final SequencedSet<Ticket> waiting = new LinkedHashSet<>();
        private int running;
        private int turns;

        /** Null while there is no limit. Then no request waits. */
        private AdaptiveLimit limit;

        Flow(Object key) {
            this.key = key;
        }

        void start(Ticket ticket, long now) {
            running++;
            ticket.state = State.RUNNING;
            ticket.dequeuedNanos = now;
        }

        Ticket dequeue(Ticket ticket) {
            waiting.remove(ticket);
            ticket.dequeuedNanos = nanoTime.getAsLong();
            waitingBytes -= ticket.sizeBytes;
            return ticket;
        }

        /** Returns the requests that it has started or shed. */
        List<Ticket> dispatch(long now) {
            if (limit != null && limit.isExpired(now)) {
                limit = null;
            }
            var decided = new ArrayList<Ticket>();
            while (!waiting.isEmpty() && (limit == null || limit.admits(running))) {
                decided.add(dequeue(next(now)));
                start(decided.getLast(), now);
            }
            while (!waiting.isEmpty() && waitingBytes > WAITING_BYTES_MAX) {
                decided.add(dequeue(waiting.getFirst()));
                decided.getLast().state = State.SHED;
            }
            if (isUnused(now)) {
                flows.remove(key);
            }
            return decided;
        }

        private Ticket next(long now) {
            var oldest = waiting.getFirst();
            return limit == null
                            || (++turns % OLDEST_EVERY == 0
                                    && limit.isPatient(now - oldest.arrivedNanos))
                    ? oldest
                    : waiting.getLast();
        }

        void abandoned(Ticket ticket, long now) {
            long age = now - ticket.arrivedNanos;
            if (limit == null) {
                if (running <= AdaptiveLimit.MIN) {
                    return;
                }
                // A flow that fell idle under a limit has no event that would remove it.
                flows.values().removeIf(flow -> flow.isUnused(now));
                limit = new AdaptiveLimit(running, age, now);
            }
            limit.abandoned(age, now);
            if (ticket.state == State.RUNNING) {
                limit.decrease();
            }
        }

        private boolean isUnused(long now) {
            return running == 0 && (limit == null || limit.isExpired(now));
        }
    }

    /** A waiting request is shed or runs, and a running request ends. */
    private enum State {
        WAITING,
        SHED,
        RUNNING,
        ENDED
    }

    /** One request's place in its flow. */
    public final class Ticket implements AutoCloseable {
        private final Flow flow;
        private final int sizeBytes;
        private final long arrivedNanos = nanoTime.getAsLong();
        private final CompletableFuture<Boolean> admitted = new CompletableFuture<>();
        private final AtomicBoolean counted = new AtomicBoolean();
        private volatile long dequeuedNanos = arrivedNanos;
        private OptionalLong rejectionNanos = OptionalLong.empty();
        private volatile State state = State.WAITING;
        private volatile boolean abandoned;
        private volatile boolean proposed;
        private volatile boolean rejected;

        private Ticket(Flow flow, int sizeBytes) {
            this.flow = flow;
            this.sizeBytes = sizeBytes + REQUEST_OVERHEAD_BYTES;
        }

        /** Completes with true when the request may run, or with false if it is shed before. */
        public CompletableFuture<Boolean> admitted() {
            return admitted;
        }

        /**
         * After how long a caller that can send a {@code Retry-After} should {@link #expire} it.
         */
        public OptionalLong rejectionNanos() {
            return rejectionNanos;
        }

        public Object flowKey() {
            return flow.key;
        }

        /** How long it waited until it was admitted or shed. */
        public long heldNanos() {
            return dequeuedNanos - arrivedNanos;
        }

        /** Sheds the request if it still waits. */
        public void expire() {
            synchronized (LoadShedder.this) {
                if (state != State.WAITING) {
                    return;
                }
                flow.dequeue(this).state = State.SHED;
            }
            announce();
        }

        /** Runs the request's work, so that the store can shed its first write. */
        public <T, X extends Throwable> T call(ScopedValue.CallableOp<T, X> work) throws X {
            return ScopedValue.where(CURRENT, this).call(work);
        }

        /** As {@link #call}, and closes the ticket afterwards. */
        public void runAndClose(Runnable work) {
            try {
                ScopedValue.where(CURRENT, this).run(work);
            } finally {
                close();
            }
        }

        /**
         * Records that the client has given up. A running request keeps its place until it ends.
         */
        public void abandon() {
            synchronized (LoadShedder.this) {
                if (abandoned || state == State.SHED || state == State.ENDED) {
                    return;
                }
                abandoned = true;
                flow.abandoned(this, nanoTime.getAsLong());
                if (state == State.RUNNING) {
                    return;
                }
                flow.dequeue(this).state = State.SHED;
            }
            announce();
        }

        /**
         * Returns true if the caller must drop the request. A request that has proposed a write is
         * never shed, because its further writes may complete or undo the first.
         */
        public boolean shedIfAbandoned() {
            boolean shed = state == State.SHED || (abandoned && !proposed);
            if (shed) {
                countShed();
            }
            return shed;
        }

        /** Records that a write of this request may reach the log. */
        public void proposed() {
            proposed = true;
        }

        /** Records that a later limit has rejected the request. Its fast end is no success. */
        public void rejected() {
            rejected = true;
        }

        /** Frees the request's place, or sheds the request if it still waits. */
        @Override
        public void close() {
            if (state == State.WAITING) {
                expire();
            }
            List<Ticket> decided;
            synchronized (LoadShedder.this) {
                decided = state == State.RUNNING ? end(nanoTime.getAsLong()) : List.of();
            }
            decided.forEach(Ticket::announce);
        }

        private List<Ticket> end(long now) {
            state = State.ENDED;
            flow.running--;
            if (!abandoned && !flow.waiting.isEmpty()) {
                if (rejected) {
                    flow.limit.decrease();
                } else {
                    flow.limit.succeeded(now - dequeuedNanos);
                }
            }
            return flow.dispatch(now);
        }

        /** Runs the callers' code, so the lock must not be held. */
        private void announce() {
            if (state == State.SHED) {
                countShed();
            }
            admitted.complete(state != State.SHED);
        }

        private void countShed() {
            if (!counted.getAndSet(true)) {
                onShed.run();
            }
        }
    }
}
