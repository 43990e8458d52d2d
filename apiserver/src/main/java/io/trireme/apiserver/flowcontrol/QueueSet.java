package io.trireme.apiserver.flowcontrol;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The seats and queues of one priority level. Pure and not thread-safe; times are monotonic
 * nanoseconds from the caller.
 *
 * <p>A request joins the shortest queue of its flow's hand. While requests wait, each queue is
 * charged for the seat-seconds that its requests use, and free seats go to the queue with the least
 * charge (start-time fair queuing). Charges start from zero whenever contention begins.
 *
 * <p>Unlike in Kubernetes, the last tenth of the seats is reserved for queues that run nothing.
 * Otherwise a flow of slow requests could hold every seat, and other flows would wait for as long
 * as those requests take.
 */
final class QueueSet {
    private static final int RESERVE_DIVISOR = 10;

    /** Charged for each seat on dispatch, so that queues take turns within one instant. */
    private static final double DISPATCH_CHARGE_SECONDS = 0.003;

    /** The queuing parameters of a level. */
    record Shape(int queues, int handSize, int queueLengthLimit) {
        static final Shape NO_QUEUING = new Shape(1, 1, 0);
    }

    /** A request that waits or executes. */
    static final class Request {
        private final Queue queue;
        private final int seats;
        private final Runnable onDispatch;
        private boolean dispatched;

        private Request(Queue queue, int seats, Runnable onDispatch) {
            this.queue = queue;
            this.seats = seats;
            this.onDispatch = onDispatch;
        }

        boolean dispatched() {
            return dispatched;
        }

        int queueLength() {
            return queue.waiting.size();
        }
    }

    private static final class Queue {
        final int index;
        final ArrayDeque<Request> waiting = new ArrayDeque<>(1);
        int executingSeats;
        double charge;
        long chargedAt;

        Queue(int index, long now) {
            this.index = index;
            this.chargedAt = now;
        }

        void chargeUntil(long now) {
            charge += executingSeats * ((double) (now - chargedAt) / 1e9);
            chargedAt = now;
        }

        boolean isEmpty() {
            return executingSeats == 0 && waiting.isEmpty();
        }

        boolean isShorterThan(Queue other) {
            return waiting.size() == other.waiting.size()
                    ? executingSeats < other.executingSeats
                    : waiting.size() < other.waiting.size();
        }
    }

    /** The queues in use, by index. A level may be configured with millions. */
    private final Map<Integer, Queue> queues = new HashMap<>();

    /** The queues with waiting requests, oldest first. */
    private final Set<Queue> backlogged = new LinkedHashSet<>();

    private Shape shape = Shape.NO_QUEUING;
    private int seatLimit;
    private int executingSeats;
    private int waitingSeats;
    private int demandPeak;

    /** The least charge of a backlogged queue. A queue that starts to wait starts from here. */
    private double virtualTime;

    /** Applies new limits. Requests that already wait or execute stay where they are. */
    void configure(Shape newShape, int newSeatLimit, long now) {
        shape = newShape;
        seatLimit = newSeatLimit;
        dispatch(now);
    }

    /**
     * Adds a request, which may be dispatched at once. Empty if it is rejected.
     *
     * @param onDispatch runs when the request gets its seats, possibly within this call
     */
    Optional<Request> offer(long flowHash, int seats, Runnable onDispatch, long now) {
        demandPeak = Math.max(demandPeak, executingSeats + waitingSeats + seats);
        var request = new Request(shortestQueue(flowHash, now), seats, onDispatch);
        if (backlogged.isEmpty() && sparesReserve(request) && fits(request)) {
            start(request);
            return Optional.of(request);
        }
        if (request.queueLength() >= shape.queueLengthLimit()) {
            return Optional.empty();
        }
        enqueue(request, now);
        dispatch(now);
        return Optional.of(request);
    }

    /** Frees the seats of a dispatched request, or takes a waiting one out of its queue. */
    void remove(Request request, long now) {
        var queue = request.queue;
        if (request.dispatched) {
            queue.chargeUntil(now);
            queue.executingSeats -= request.seats;
            executingSeats -= request.seats;
        } else {
            dequeue(request);
        }
        if (!backlogged.isEmpty()) {
            dispatch(now);
        } else if (queue.isEmpty()) {
            queues.remove(queue.index);
        }
    }

    /** The most seats that were requested at once since the last call. */
    int takeDemandPeak() {
        int peak = demandPeak;
        demandPeak = executingSeats + waitingSeats;
        return peak;
    }

    private Queue shortestQueue(long flowHash, long now) {
        Queue shortest = null;
        for (int index : ShuffleSharding.deal(flowHash, shape.queues(), shape.handSize())) {
            var queue = queues.computeIfAbsent(index, _ -> new Queue(index, now));
            if (queue.isEmpty()) {
                return queue;
            }
            if (shortest == null || queue.isShorterThan(shortest)) {
                shortest = queue;
            }
        }
        return shortest;
    }

    private void enqueue(Request request, long now) {
        var queue = request.queue;
        queue.waiting.add(request);
        waitingSeats += request.seats;
        if (backlogged.isEmpty()) {
            resetCharges(now);
        }
        if (backlogged.add(queue)) {
            queue.chargeUntil(now);
            queue.charge = Math.max(queue.charge, virtualTime);
        }
    }

    private void resetCharges(long now) {
        virtualTime = 0;
        queues.values().removeIf(Queue::isEmpty);
        for (var queue : queues.values()) {
            queue.charge = 0;
            queue.chargedAt = now;
        }
    }

    private void dequeue(Request request) {
        request.queue.waiting.remove(request);
        waitingSeats -= request.seats;
        if (request.queue.waiting.isEmpty()) {
            backlogged.remove(request.queue);
        }
    }

    private void dispatch(long now) {
        while (!backlogged.isEmpty()) {
            // A wide request that does not fit yet blocks the rest, or it would never run.
            var next = next(now).filter(this::fits);
            if (next.isEmpty()) {
                return;
            }
            var request = next.get();
            dequeue(request);
            request.queue.charge += request.seats * DISPATCH_CHARGE_SECONDS;
            start(request);
        }
    }

    private Optional<Request> next(long now) {
        Request next = null;
        double leastCharge = Double.MAX_VALUE;
        for (var queue : backlogged) {
            queue.chargeUntil(now);
            leastCharge = Math.min(leastCharge, queue.charge);
            var head = queue.waiting.getFirst();
            if (sparesReserve(head) && (next == null || queue.charge < next.queue.charge)) {
                next = head;
            }
        }
        virtualTime = leastCharge;
        return Optional.ofNullable(next);
    }

    /** An idle level takes any one request, even if that is wider than the level. */
    private boolean fits(Request request) {
        return executingSeats == 0 || request.seats <= seatLimit - executingSeats;
    }

    private boolean sparesReserve(Request request) {
        // If every hand holds all queues, a reserve could not tell flows apart.
        return shape.queues() == shape.handSize()
                || request.queue.executingSeats == 0
                || request.seats <= seatLimit - seatLimit / RESERVE_DIVISOR - executingSeats;
    }

    private void start(Request request) {
        request.queue.executingSeats += request.seats;
        executingSeats += request.seats;
        request.dispatched = true;
        request.onDispatch.run();
    }
}
