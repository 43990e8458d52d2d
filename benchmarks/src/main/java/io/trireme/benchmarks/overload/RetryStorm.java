package io.trireme.benchmarks.overload;

import io.trireme.benchmarks.api.Calls;
import io.trireme.benchmarks.api.HttpConnections;
import io.trireme.benchmarks.controlplane.TriremeControlPlane;
import io.trireme.benchmarks.etcd.StoreClient;
import io.trireme.benchmarks.load.Arguments;
import io.trireme.benchmarks.load.ClosedLoop;
import io.trireme.benchmarks.load.Percentiles;
import io.trireme.benchmarks.overload.RetryingWriters.Write;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.function.Function;

/** Useful writes under three times the capacity, and the time to normal latency afterwards. */
final class RetryStorm {
    private static final Duration DEADLINE = Duration.ofMillis(500);
    private static final Duration PATIENT = Duration.ofSeconds(30);
    private static final Duration WINDOW = Duration.ofMillis(250);
    private static final int NORMAL_WINDOWS = 4;
    private static final int RECOVERY_SECONDS_MAX = 20;

    /** A server closes a connection that resets 1,000 streams in 30 s. */
    private static final int CONNECTIONS = 256;

    private static final int PEAK_CLIENTS = 256;
    private static final int TRANSACTION_PUTS = 64;
    private static final double OVERLOAD = 3;
    private static final double LIGHT_LOAD = 0.1;

    /** The kinds of writes. */
    enum Writes {
        PUT,
        TXN,
        CREATE
    }

    private final Duration warmUp;
    private final Duration length;

    private RetryStorm(Duration warmUp, Duration length) {
        this.warmUp = warmUp;
        this.length = length;
    }

    static List<Figure> measure(Arguments given) throws IOException, InterruptedException {
        var storm =
                new RetryStorm(
                        Duration.ofSeconds(given.count("warmup")),
                        Duration.ofSeconds(given.count("seconds")));
        var kinds = given.some("writes", Writes.class);
        var figures = new ArrayList<Figure>();
        try (var servers = TriremeControlPlane.start(given.folder(), List.of());
                var store = new StoreClient(servers.pki(), servers.storePorts())) {
            for (var kind : kinds) {
                figures.addAll(
                        switch (kind) {
                            case PUT -> storm.run("etcd puts", limit -> store.writes(1, limit));
                            case TXN ->
                                    storm.run(
                                            "etcd transactions",
                                            limit -> store.writes(TRANSACTION_PUTS, limit));
                            case CREATE -> {
                                try (var api = HttpConnections.open(servers, CONNECTIONS)) {
                                    yield storm.run(
                                            "ConfigMap creates", new Calls(api)::createWithin);
                                }
                            }
                        });
            }
        }
        return figures;
    }

    private List<Figure> run(String what, Function<Duration, ClosedLoop.Call> withDeadline)
            throws InterruptedException {
        var patient = withDeadline.apply(PATIENT);
        var half = length.dividedBy(2);
        double before = ClosedLoop.run(PEAK_CLIENTS, warmUp, half, patient).perSecond();
        // So many clients keep up the overload even if each attempt takes its whole deadline.
        int clients = (int) Math.ceil(OVERLOAD * before * DEADLINE.toMillis() / 1e3);
        var writers = new RetryingWriters(withDeadline.apply(DEADLINE), clients);
        double light = LIGHT_LOAD * before;
        double normalMillis = 2 * Percentiles.of(writers.run(light, half), Write::millis).p99();

        int earlier = writers.attempts();
        long start = System.nanoTime();
        int acknowledged = writers.run(OVERLOAD * before, length).size();
        double seconds = Servers.secondsSince(start);
        double useful = acknowledged / seconds;
        double attempts = (writers.attempts() - earlier) / seconds;
        var recovery = secondsToNormal(writers, light, normalMillis);
        // The JVMs have compiled more by now, which must not count in the result's favor.
        double after =
                recovery.isPresent()
                        ? ClosedLoop.run(PEAK_CLIENTS, DEADLINE, half, patient).perSecond()
                        : 0;
        double share = useful / Math.max(before, after);
        return List.of(
                new Figure(
                        what + ": useful writes under three times the capacity",
                        "70 % of the peak",
                        String.format(
                                Locale.ROOT,
                                "%.0f %%: %,.0f/s of %,.0f attempts/s; peak %,.0f/s",
                                100 * share,
                                useful,
                                attempts,
                                Math.max(before, after)),
                        share >= 0.7),
                new Figure(
                        what + ": normal latency after that load",
                        "3 s",
                        String.format(
                                Locale.ROOT,
                                "%s %.0f ms after %.1f s",
                                recovery.isPresent() ? "under" : "not under",
                                normalMillis,
                                recovery.orElse(RECOVERY_SECONDS_MAX)),
                        recovery.orElse(RECOVERY_SECONDS_MAX) <= 3));
    }

    /** The time until a second begins that has no slow write and no backlog. */
    private static OptionalDouble secondsToNormal(
            RetryingWriters writers, double perSecond, double normalMillis)
            throws InterruptedException {
        long start = System.nanoTime();
        double seconds = 0;
        int normal = 0;
        while (seconds < RECOVERY_SECONDS_MAX) {
            boolean slow =
                    writers.run(perSecond, WINDOW).stream()
                            .anyMatch(write -> write.millis() > normalMillis);
            if (slow || writers.backlog() > Math.ceil(perSecond * normalMillis / 1e3)) {
                normal = 0;
                seconds = Servers.secondsSince(start);
            } else if (++normal == NORMAL_WINDOWS) {
                return OptionalDouble.of(seconds);
            }
        }
        return OptionalDouble.empty();
    }
}
