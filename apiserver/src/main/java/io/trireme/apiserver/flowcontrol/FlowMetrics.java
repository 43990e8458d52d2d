package io.trireme.apiserver.flowcontrol;

import io.trireme.apiserver.metrics.LabelledMetrics;
import io.trireme.apiserver.metrics.LabelledMetrics.Counter;
import io.trireme.apiserver.metrics.LabelledMetrics.Gauge;
import io.trireme.apiserver.metrics.LabelledMetrics.Histogram;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.DoubleConsumer;

/** The {@code apiserver_flowcontrol_*} metrics, with Kubernetes' names and labels. */
final class FlowMetrics {
    private static final String PREFIX = "apiserver_flowcontrol_";
    private static final String SCHEMA = "flow_schema";
    private static final String LEVEL = "priority_level";
    private static final double[] SECONDS = {
        0, 0.005, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 15, 30
    };
    private static final double[] LENGTHS = {0, 10, 25, 50, 100, 250, 500, 1000};
    private static final double[] SEATS = {1, 2, 4, 8, 16, 32, 64, 100};

    private final Counter dispatched;
    private final Counter rejected;
    private final Gauge queuedRequests;
    private final Gauge queuedSeats;
    private final Gauge executingRequests;
    private final Gauge executingSeats;
    private final Histogram waitDuration;
    private final Histogram execution;
    private final Histogram queueLength;
    private final Histogram estimatedSeats;
    private final Gauge nominalLimit;
    private final Gauge lowerLimit;
    private final Gauge upperLimit;
    private final Gauge currentLimit;
    private final Gauge demandPeak;

    FlowMetrics(LabelledMetrics all) {
        dispatched =
                all.counter(
                        PREFIX + "dispatched_requests_total",
                        "Requests that got seats.",
                        SCHEMA,
                        LEVEL);
        rejected =
                all.counter(
                        PREFIX + "rejected_requests_total",
                        "Requests that were rejected.",
                        SCHEMA,
                        LEVEL,
                        "reason");
        queuedRequests = bySchema(all, "current_inqueue_requests", "Waiting requests.");
        queuedSeats = bySchema(all, "current_inqueue_seats", "Seats of waiting requests.");
        executingRequests = bySchema(all, "current_executing_requests", "Running requests.");
        executingSeats = bySchema(all, "current_executing_seats", "Seats in use.");
        waitDuration =
                all.histogram(
                        PREFIX + "request_wait_duration_seconds",
                        "Time that a request waited in its queue.",
                        SECONDS,
                        "execute",
                        SCHEMA,
                        LEVEL);
        execution =
                all.histogram(
                        PREFIX + "request_execution_seconds",
                        "Time that a request held its seats.",
                        SECONDS,
                        SCHEMA,
                        LEVEL,
                        "type");
        queueLength =
                all.histogram(
                        PREFIX + "request_queue_length_after_enqueue",
                        "Length of a queue after a request had to wait in it.",
                        LENGTHS,
                        SCHEMA,
                        LEVEL);
        estimatedSeats =
                all.histogram(
                        PREFIX + "work_estimated_seats",
                        "Seats of a dispatched request.",
                        SEATS,
                        SCHEMA,
                        LEVEL);
        nominalLimit = byLevel(all, "nominal_limit_seats", "Seats of a level by its shares.");
        lowerLimit = byLevel(all, "lower_limit_seats", "Seats that a level never lends.");
        upperLimit = byLevel(all, "upper_limit_seats", "Seats that borrowing may reach.");
        currentLimit = byLevel(all, "current_limit_seats", "Seats after lending and borrowing.");
        demandPeak = byLevel(all, "demand_seats_high_watermark", "Peak demand in the last period.");
    }

    private static Gauge bySchema(LabelledMetrics all, String name, String help) {
        return all.gauge(PREFIX + name, help, SCHEMA, LEVEL);
    }

    private static Gauge byLevel(LabelledMetrics all, String name, String help) {
        return all.gauge(PREFIX + name, help, LEVEL);
    }

    void limits(String level, SeatAllocation.Bounds bounds, int current) {
        nominalLimit.of(level).set(bounds.nominal());
        lowerLimit.of(level).set(bounds.lower());
        upperLimit.of(level).set(bounds.upper());
        currentLimit.of(level).set(current);
    }

    void demand(String level, int seats) {
        demandPeak.of(level).set(seats);
    }

    /**
     * @param type {@code regular} or {@code watch}
     */
    Schema of(FlowSchema schema, LevelConfig level, String type) {
        return new Schema(schema.name(), level, type);
    }

    /** The series that every dispatched request updates. */
    private record Series(
            LongAdder dispatched,
            DoubleConsumer waitDuration,
            DoubleConsumer seats,
            DoubleConsumer execution) {}

    /** The metrics of one flow schema's watches, or of its other requests. */
    final class Schema {
        private final String schema;
        private final String level;
        private final String type;
        private final String arrivalRejection;
        private final AtomicLong runningRequests;
        private final AtomicLong runningSeats;

        /** Null until the first request, so that an unused schema has no histograms. */
        private volatile Series series;

        private Schema(String schema, LevelConfig config, String type) {
            this.type = type;
            this.schema = schema;
            level = config.name();
            arrivalRejection =
                    config.queuing().queueLengthLimit() == 0 ? "concurrency-limit" : "queue-full";
            runningRequests = executingRequests.of(schema, level);
            runningSeats = executingSeats.of(schema, level);
        }

        void enqueued(int seats, int length) {
            queuedRequests.add(1, schema, level);
            queuedSeats.add(seats, schema, level);
            queueLength.observe(length, schema, level);
        }

        void dequeued(int seats) {
            queuedRequests.add(-1, schema, level);
            queuedSeats.add(-seats, schema, level);
        }

        void rejectedOnArrival() {
            rejected.increment(schema, level, arrivalRejection);
        }

        void rejectedForBody() {
            rejected.increment(schema, level, "body-bytes");
        }

        void rejectedInQueue(String reason, long waitedNanos) {
            rejected.increment(schema, level, reason);
            waitDuration.observe((double) waitedNanos / 1e9, "false", schema, level);
        }

        void dispatched(int seats, long waitedNanos) {
            if (series == null) {
                series =
                        new Series(
                                dispatched.of(schema, level),
                                waitDuration.of("true", schema, level),
                                estimatedSeats.of(schema, level),
                                execution.of(schema, level, type));
            }
            series.dispatched.increment();
            series.waitDuration.accept((double) waitedNanos / 1e9);
            series.seats.accept(seats);
            runningRequests.incrementAndGet();
            runningSeats.addAndGet(seats);
        }

        void finished(int seats, long nanos) {
            series.execution.accept((double) nanos / 1e9);
            runningRequests.decrementAndGet();
            runningSeats.addAndGet(-seats);
        }
    }
}
