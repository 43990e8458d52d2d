package io.trireme.apiserver.flowcontrol;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.User;
import io.trireme.apiserver.flowcontrol.SeatAllocation.Bounds;
import io.trireme.apiserver.metrics.LabelledMetrics;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToIntFunction;

/** The priority levels of one server. It starts with the default configuration. Thread-safe. */
public final class FlowControl {
    private static final String SCHEMA_HEADER = "X-Kubernetes-PF-FlowSchema-UID";
    private static final String LEVEL_HEADER = "X-Kubernetes-PF-PriorityLevel-UID";
    private static final String CATCH_ALL = "catch-all";

    private final int serverSeats;
    private final long waitMaxNanos;
    private final WorkEstimator estimator;
    private final FlowMetrics metrics;

    /** Guarded by this. Requests read only {@link #routes}. */
    private Map<String, Level> levels = new TreeMap<>();

    private volatile List<Route> routes = List.of();

    private record Level(LevelConfig config, Bounds bounds, PriorityLevel running) {}

    /**
     * @param waitMax the longest time in a queue
     * @param objectCount the size of the collection that a request names
     */
    public FlowControl(
            int serverSeats,
            Duration waitMax,
            ToIntFunction<RequestInfo> objectCount,
            LabelledMetrics metrics) {
        this.serverSeats = serverSeats;
        this.waitMaxNanos = waitMax.toNanos();
        this.estimator = new WorkEstimator(objectCount);
        this.metrics = new FlowMetrics(metrics);
        configure(new FlowConfig(List.of(), List.of()));
    }

    /** The rejection of a request by any concurrency limit. */
    public static ApiStatusException tooManyRequests() {
        return new ApiStatusException(
                ApiStatus.tooManyRequests("Too many requests, please try again later."));
    }

    /** Finds the first matching schema. A user without the usual groups gets catch-all. */
    public Route classify(RequestInfo info, User user) {
        var candidates = routes;
        for (var route : candidates) {
            if (route.schema.matches(info, user)) {
                return route;
            }
        }
        return candidates.stream()
                .filter(route -> route.schema.name().equals(CATCH_ALL))
                .findFirst()
                .orElseThrow();
    }

    /** Replaces the configuration. A deleted level still serves the requests that it holds. */
    public synchronized void configure(FlowConfig config) {
        var previous = levels;
        var configs = config.levels();
        var bounds = SeatAllocation.bounds(serverSeats, configs);
        levels = new TreeMap<>();
        for (int i = 0; i < configs.size(); i++) {
            String name = configs.get(i).name();
            var old = previous.remove(name);
            var running = old == null ? new PriorityLevel() : old.running;
            levels.put(name, new Level(configs.get(i), bounds.get(i), running));
        }
        for (String deleted : previous.keySet()) {
            metrics.limits(deleted, new Bounds(0, 0, 0), 0);
            metrics.demand(deleted, 0);
        }
        applyLimits();
        routes =
                config.schemas().stream()
                        .map(schema -> new Route(schema, levels.get(schema.level())))
                        .toList();
    }

    /** Moves seats between levels by their demand since the last call. */
    public synchronized void rebalance() {
        levels.forEach((name, level) -> metrics.demand(name, level.running.sampleDemand()));
        applyLimits();
    }

    private void applyLimits() {
        var all = List.copyOf(levels.values());
        int[] limits =
                SeatAllocation.limits(
                        all.stream().map(Level::bounds).toList(),
                        all.stream().mapToInt(level -> level.running.wantedSeats()).toArray());
        for (int i = 0; i < limits.length; i++) {
            var level = all.get(i);
            level.running.configure(level.config, limits[i]);
            metrics.limits(level.config.name(), level.bounds, limits[i]);
        }
    }

    /** A flow schema with its priority level. */
    public final class Route {
        private final FlowSchema schema;
        private final Level level;
        private final int seatsMax;
        private final FlowMetrics.Schema regularMetrics;
        private final FlowMetrics.Schema watchMetrics;

        private Route(FlowSchema schema, Level level) {
            this.schema = schema;
            this.level = level;
            seatsMax =
                    WorkEstimator.seatsMax(
                            level.bounds.nominal(), level.config.queuing().handSize());
            regularMetrics = metrics.of(schema, level.config, "regular");
            watchMetrics = metrics.of(schema, level.config, "watch");
        }

        /**
         * Blocks until the request has its seats.
         *
         * @throws ApiStatusException 429
         */
        public Permit acquire(ApiRequest request, RequestInfo info, User user)
                throws InterruptedException {
            long flow = ShuffleSharding.hash(schema.name(), schema.flow(info, user));
            int seats = estimator.seats(info, request.query(), seatsMax);
            var schemaMetrics = info.isWatch() ? watchMetrics : regularMetrics;
            int bodyBytes = request.body().length;
            var body =
                    level.config.exempt() || bodyBytes <= BodyShares.SMALL_BYTES_MAX
                            ? Permit.NONE
                            : level.running.holdBody(flow, bodyBytes, schemaMetrics);
            try {
                var running = level.running.acquire(flow, seats, waitMaxNanos, schemaMetrics);
                return () -> {
                    body.close();
                    running.close();
                };
            } catch (RuntimeException | InterruptedException e) {
                body.close();
                throw e;
            }
        }

        /** Adds the UIDs of schema and level, if both are stored, to the headers of a response. */
        public HttpHeaders addTo(HttpHeaders headers) {
            return schema.uid().isEmpty() || level.config.uid().isEmpty()
                    ? headers
                    : headers.led(LEVEL_HEADER, level.config.uid())
                            .led(SCHEMA_HEADER, schema.uid());
        }
    }
}
