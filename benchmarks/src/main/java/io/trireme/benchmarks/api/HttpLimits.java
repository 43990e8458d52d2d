package io.trireme.benchmarks.api;

import io.trireme.benchmarks.load.ClosedLoop;
import io.trireme.benchmarks.load.Medians;
import io.trireme.benchmarks.load.PhaseResult;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * What TLS, loopback and the client alone cost: the GET, LIST and watch loads of the comparison
 * with Kubernetes, against a {@link BareServer} in this process.
 */
public final class HttpLimits {
    private static final int CLIENTS = 64;
    private static final int LISTS = 30;
    private static final int WATCHERS = 500;
    private static final int CHANGES_PER_SECOND = 100;
    private static final int WARM_UP_ROUNDS = 3;
    private static final int ROUNDS = 5;

    private record Round(
            double getsPerSecond, double listMillis, double watchMillis, double watchCores) {}

    private HttpLimits() {}

    /**
     * @param pki a directory for the certificates
     * @param length of each load
     */
    public static void measure(Path pki, Duration length, PrintStream out)
            throws IOException, InterruptedException {
        var rounds = new ArrayList<Round>();
        try (var server = new BareServer()) {
            var address = List.of(server.listen(pki));
            try (var clients = HttpConnections.open(address, pki, CLIENTS);
                    var watchers = HttpConnections.open(address, pki, WATCHERS)) {
                var watches = new WatchLoad(watchers);
                watches.open(WatchLoad.writeObjects(clients));
                while (rounds.size() < WARM_UP_ROUNDS + ROUNDS) {
                    rounds.add(round(clients, watches, length));
                }
            }
        }
        var warm = rounds.subList(WARM_UP_ROUNDS, rounds.size());
        out.println("bare HTTPS, GETs a second: " + summary(warm, Round::getsPerSecond));
        out.println("bare HTTPS, LIST in ms: " + summary(warm, Round::listMillis));
        out.println("bare HTTPS, watch p99 in ms: " + summary(warm, Round::watchMillis));
        out.println("bare HTTPS, cores for the watches: " + summary(warm, Round::watchCores));
    }

    private static Round round(HttpConnections clients, WatchLoad watches, Duration length)
            throws InterruptedException {
        PhaseResult gets =
                ClosedLoop.run(CLIENTS, Duration.ZERO, length, new Calls(clients).get("/pod"));
        if (gets.errors() > 0) {
            throw new IllegalStateException(gets.errors() + " GETs failed");
        }
        List<ListTimes> lists =
                Stream.generate(() -> ListTimes.take(clients, 0, BareServer.LIST, "*/*"))
                        .limit(LISTS)
                        .toList();
        long cpuBefore = cpuNanos();
        long began = System.nanoTime();
        var watched = watches.run(clients, CHANGES_PER_SECOND, length);
        double cores = (double) (cpuNanos() - cpuBefore) / (System.nanoTime() - began);
        return new Round(
                gets.perSecond(),
                Medians.of(lists, ListTimes::allMillis),
                watched.latencies().millis(0.99),
                cores);
    }

    private static long cpuNanos() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
    }

    private static String summary(List<Round> rounds, ToDoubleFunction<Round> value) {
        var all = rounds.stream().mapToDouble(value).summaryStatistics();
        return String.format(
                Locale.ROOT,
                "median %,.1f, rounds from %,.1f to %,.1f",
                Medians.of(rounds, value),
                all.getMin(),
                all.getMax());
    }
}
