package io.trireme.benchmarks.overload;

import io.trireme.benchmarks.Machine;
import io.trireme.benchmarks.api.Calls;
import io.trireme.benchmarks.api.HttpConnections;
import io.trireme.benchmarks.controlplane.MeasuredControlPlane;
import io.trireme.benchmarks.controlplane.Side;
import io.trireme.benchmarks.etcd.StoreClient;
import io.trireme.benchmarks.load.Arguments;
import io.trireme.benchmarks.load.BadArgumentException;
import io.trireme.benchmarks.load.ClosedLoop;
import io.trireme.benchmarks.load.Percentiles;
import io.trireme.benchmarks.overload.RetryingWriters.Write;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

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
        CREATE,
        /** By clients that wait for as long as {@code Retry-After} says. */
        OBEYING
    }

    /**
     * One side's result.
     *
     * @param useful acknowledged writes a second
     * @param recoverySeconds empty if latency did not return to normal
     */
    private record Result(
            double peak,
            double useful,
            double attempts,
            double serverCores,
            double clientCores,
            OptionalDouble recoverySeconds) {
        String goodput() {
            return String.format(
                    Locale.ROOT,
                    "%,.0f/s, %.0f %% of a peak of %,.0f/s; %,.0f attempts/s; cores: servers %.2f, clients %.2f",
                    useful,
                    100 * useful / peak,
                    peak,
                    attempts,
                    serverCores,
                    clientCores);
        }

        String recovery() {
            return recoverySeconds.isEmpty()
                    ? "over " + RECOVERY_SECONDS_MAX + " s"
                    : String.format(Locale.ROOT, "%.1f s", recoverySeconds.getAsDouble());
        }
    }

    private final MeasuredControlPlane servers;
    private final Duration warmUp;
    private final Duration length;

    private RetryStorm(MeasuredControlPlane servers, Arguments given) {
        this.servers = servers;
        this.warmUp = Duration.ofSeconds(given.count("warmup"));
        this.length = Duration.ofSeconds(given.count("seconds"));
    }

    /**
     * Each kind of writes gets new control planes, since one that has not recovered would spoil the
     * next.
     */
    static void measure(Arguments given, Consumer<Figure> report)
            throws IOException, InterruptedException {
        Path programs = Path.of(given.values().get("programs")).toAbsolutePath();
        for (var kind : given.some("writes", Writes.class)) {
            var results = new EnumMap<Side, Result>(Side.class);
            for (Side side : given.some("of", Side.class)) {
                try (var servers = side.start(programs, given.folder().toAbsolutePath())) {
                    results.put(side, new RetryStorm(servers, given).run(kind));
                } catch (BadArgumentException e) {
                    throw e;
                } catch (IOException | RuntimeException e) {
                    // A storm may well bring a side down, and the other's figures still count.
                    String what = side.title + ", writes=" + kind.name().toLowerCase(Locale.ROOT);
                    e.printStackTrace();
                    String failure = e.toString().lines().findFirst().orElseThrow();
                    report.accept(new Figure(what, "no failure", failure, false));
                }
            }
            if (!results.isEmpty()) {
                compare(kind, results, !given.some("of", Side.class).contains(Side.TRIREME))
                        .forEach(report);
            }
        }
    }

    private static List<Figure> compare(Writes kind, Map<Side, Result> results, boolean peerOnly) {
        String what =
                switch (kind) {
                    case PUT -> "etcd puts";
                    case TXN -> "etcd transactions";
                    case CREATE -> "ConfigMap creates";
                    case OBEYING -> "ConfigMap creates that obey Retry-After";
                };
        var own = Optional.ofNullable(results.get(Side.TRIREME));
        double peers =
                Optional.ofNullable(results.get(Side.KUBERNETES)).map(Result::useful).orElse(0.0);
        var goodput =
                new Figure(
                        what + ": useful writes under three times the capacity",
                        "70 % of the peak" + (results.size() > 1 ? ", and more than the peer" : ""),
                        describe(results, Result::goodput),
                        own.map(one -> one.useful() >= 0.7 * one.peak() && one.useful() > peers)
                                .orElse(peerOnly));
        var recovery =
                new Figure(
                        what + ": normal latency after that load",
                        "3 s",
                        describe(results, Result::recovery),
                        own.map(one -> one.recoverySeconds().orElse(RECOVERY_SECONDS_MAX) <= 3)
                                .orElse(peerOnly));
        // Clients that obey stay away for longer than that goal.
        return kind == Writes.OBEYING ? List.of(goodput) : List.of(goodput, recovery);
    }

    private static String describe(Map<Side, Result> results, Function<Result, String> text) {
        return results.entrySet().stream()
                .map(one -> one.getKey().title + ": " + text.apply(one.getValue()))
                .collect(Collectors.joining("<br>"));
    }

    private Result run(Writes kind) throws IOException, InterruptedException {
        if (kind == Writes.PUT || kind == Writes.TXN) {
            try (var store = new StoreClient(servers.pki(), servers.storePorts())) {
                return run(limit -> store.writes(kind == Writes.PUT ? 1 : TRANSACTION_PUTS, limit));
            }
        }
        try (var api = HttpConnections.open(servers, CONNECTIONS)) {
            api.becomeOrdinaryUser();
            var calls = new Calls(api);
            return run(limit -> calls.createWithin(limit, kind == Writes.OBEYING));
        }
    }

    private Result run(Function<Duration, ClosedLoop.Call> withDeadline)
            throws IOException, InterruptedException {
        var patient = withDeadline.apply(PATIENT);
        var half = length.dividedBy(2);
        double before = ClosedLoop.run(PEAK_CLIENTS, warmUp, half, patient).perSecond();
        // So many clients keep up the overload even if each attempt takes its whole deadline.
        int clients = (int) Math.ceil(OVERLOAD * before * DEADLINE.toMillis() / 1e3);
        var writers = new RetryingWriters(withDeadline.apply(DEADLINE), clients);
        double light = LIGHT_LOAD * before;
        double normalMillis = 2 * Percentiles.of(writers.run(light, half), Write::millis).p99();

        int earlier = writers.attempts();
        Duration serverCpu = servers.cpuTime();
        Duration clientCpu = Machine.clientCpuTime();
        long start = System.nanoTime();
        int acknowledged = writers.run(OVERLOAD * before, length).size();
        double seconds = Servers.secondsSince(start);
        double serverCores = servers.cpuTime().minus(serverCpu).toMillis() / 1e3 / seconds;
        double clientCores = Machine.clientCpuTime().minus(clientCpu).toMillis() / 1e3 / seconds;
        double attempts = (writers.attempts() - earlier) / seconds;
        var recovery = secondsToNormal(writers, light, normalMillis);
        // The JVMs have compiled more by now, which must not count in the result's favor.
        double after = ClosedLoop.run(PEAK_CLIENTS, DEADLINE, half, patient).perSecond();
        return new Result(
                Math.max(before, after),
                acknowledged / seconds,
                attempts,
                serverCores,
                clientCores,
                recovery);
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
