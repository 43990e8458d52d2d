package io.trireme.apiserver.flowcontrol;

import io.trireme.api.status.ApiStatusException;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A running priority level: a {@link QueueSet} behind a lock, and the wait for seats. */
final class PriorityLevel {
    /** The part of its wanted seats that a level keeps at each rebalancing when demand falls. */
    private static final double DECAY = 0.9;

    /** A level wants more than its demand, so that the demand fits beside the reserve. */
    private static final double HEADROOM = 1.25;

    private final QueueSet queues = new QueueSet();
    private final BodyShares bodies = new BodyShares();
    private double smoothedDemand;

    synchronized void configure(LevelConfig config, int seatLimit) {
        queues.configure(
                config.queuing(),
                config.exempt() ? Integer.MAX_VALUE : seatLimit,
                System.nanoTime());
    }

    /** Ends a measuring period and returns its peak demand in seats. */
    synchronized int sampleDemand() {
        int peak = queues.takeDemandPeak();
        smoothedDemand = Math.max(peak, smoothedDemand * DECAY);
        return peak;
    }

    synchronized int wantedSeats() {
        return (int) Math.round(smoothedDemand * HEADROOM);
    }

    /**
     * Counts a request's body against the shares of its flow and of this level.
     *
     * @throws ApiStatusException 429 if one of them is used up
     */
    synchronized Permit holdBody(long flowHash, int bytes, FlowMetrics.Schema metrics) {
        if (!bodies.add(flowHash, bytes)) {
            metrics.rejectedForBody();
            throw FlowControl.tooManyRequests();
        }
        return () -> releaseBody(flowHash, bytes);
    }

    private synchronized void releaseBody(long flowHash, int bytes) {
        bodies.remove(flowHash, bytes);
    }

    /**
     * Blocks until the request has its seats.
     *
     * @throws ApiStatusException 429 if the request cannot be queued or has waited too long
     */
    Permit acquire(long flowHash, int seats, long waitMaxNanos, FlowMetrics.Schema metrics)
            throws InterruptedException {
        var dispatched = new CountDownLatch(1);
        QueueSet.Request request;
        int queueLength;
        synchronized (this) {
            request =
                    queues.offer(flowHash, seats, dispatched::countDown, System.nanoTime())
                            .orElse(null);
            queueLength = request == null || request.dispatched() ? 0 : request.queueLength();
        }
        if (request == null) {
            metrics.rejectedOnArrival();
            throw FlowControl.tooManyRequests();
        }
        long waited = 0;
        if (queueLength > 0) {
            metrics.enqueued(seats, queueLength);
            waited = await(request, dispatched, waitMaxNanos, seats, metrics);
        }
        metrics.dispatched(seats, waited);
        long start = System.nanoTime();
        return () -> {
            remove(request);
            metrics.finished(seats, System.nanoTime() - start);
        };
    }

    /** Returns the nanoseconds waited. On failure the request is removed, dispatched or not. */
    private long await(
            QueueSet.Request request,
            CountDownLatch dispatched,
            long waitMaxNanos,
            int seats,
            FlowMetrics.Schema metrics)
            throws InterruptedException {
        long start = System.nanoTime();
        try {
            if (dispatched.await(waitMaxNanos, TimeUnit.NANOSECONDS)) {
                return System.nanoTime() - start;
            }
            remove(request);
            metrics.rejectedInQueue("time-out", System.nanoTime() - start);
            throw FlowControl.tooManyRequests();
        } catch (InterruptedException e) {
            remove(request);
            metrics.rejectedInQueue("cancelled", System.nanoTime() - start);
            throw e;
        } finally {
            metrics.dequeued(seats);
        }
    }

    private synchronized void remove(QueueSet.Request request) {
        queues.remove(request, System.nanoTime());
    }
}
