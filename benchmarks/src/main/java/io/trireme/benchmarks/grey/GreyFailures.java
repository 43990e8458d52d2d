package io.trireme.benchmarks.grey;

import io.trireme.benchmarks.Machine;
import io.trireme.benchmarks.Measurement;
import io.trireme.benchmarks.load.Arguments;
import io.trireme.chaostests.machines.FsyncDelay;
import io.trireme.chaostests.machines.Network;
import io.trireme.chaostests.machines.ServerReport;
import io.trireme.chaostests.machines.StoreCluster;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** The cost of a half-failed Raft leader. The exit code is 1 if a goal is missed. */
public final class GreyFailures {
    private static final Duration RATE_WINDOW = Duration.ofSeconds(5);
    private static final Duration SETTLED = Duration.ofSeconds(10);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private enum Fault {
        STALLED_DISK("no disk sync has finished"),
        FILTERED_PORT("calls to or from its peers"),
        SLOW_DISK("its disk takes");

        private final String cause;

        Fault(String cause) {
            this.cause = cause;
        }
    }

    private record Round(double outageSeconds, double statusSeconds, double rateLostPercent) {}

    private final PrintStream out = System.out;
    private final StoreCluster cluster;
    private final Map<String, FsyncDelay> disks = new TreeMap<>();
    private final Map<String, ServerReport> apis = new TreeMap<>();
    private final List<Measurement> results = new ArrayList<>();

    private GreyFailures(StoreCluster cluster) {
        this.cluster = cluster;
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        var given = Arguments.parse(arguments, Map.of("rounds", "5", "warmup", "60"));
        int rounds = given.count("rounds");
        var warmUp = Duration.ofSeconds(given.count("warmup"));
        boolean met;
        try (var cluster =
                StoreCluster.prepare(
                        Files.createTempDirectory(given.folder(), "grey-"),
                        3,
                        Network.NAMESPACES)) {
            met = new GreyFailures(cluster).run(warmUp, rounds);
        }
        System.exit(met ? 0 : 1);
    }

    private boolean run(Duration warmUp, int rounds) throws IOException, InterruptedException {
        out.println("Machine: " + Machine.describe());
        for (String server : cluster.servers()) {
            disks.put(server, FsyncDelay.make(cluster.folder(server).resolve("fsync")));
            cluster.preload(server, disks.get(server).preload());
            apis.put(server, cluster.report(server));
        }
        cluster.startAll();
        warmUp(warmUp);
        for (Fault fault : Fault.values()) {
            measure(fault, rounds);
        }
        apis.values().forEach(ServerReport::close);
        out.println(Measurement.HEADER);
        results.forEach(result -> out.println(result.row()));
        return results.stream().allMatch(Measurement::met);
    }

    private void warmUp(Duration time) throws InterruptedException {
        double before = term();
        try (var writers = Writers.start(List.copyOf(apis.values()))) {
            double rate = writers.measureRate(time);
            out.printf(Locale.ROOT, "warm-up: %.0f writes/s, %d failed%n", rate, writers.failed());
        }
        String name =
                "elections in %d s of full load from a cold start".formatted(time.toSeconds());
        results.add(new Measurement(name, "", 1, List.of(term() - before)));
    }

    private double term() throws InterruptedException {
        String leaders = apis.get(cluster.requireLeader()).text("/trireme/v1/leaders");
        return JsonMapper.shared().readTree(leaders).requiredAt("/store/term").asDouble();
    }

    private void measure(Fault fault, int count) throws IOException, InterruptedException {
        String name = fault.name().toLowerCase(Locale.ROOT).replace('_', ' ');
        List<Round> rounds = new ArrayList<>();
        while (rounds.size() < count) {
            rounds.add(round(fault));
            out.println(name + ": " + rounds.getLast());
        }
        results.add(
                new Measurement(
                        name + ": writes out",
                        "s",
                        3,
                        rounds.stream().map(Round::outageSeconds).toList()));
        results.add(
                new Measurement(
                        name + ": status has the cause",
                        "s",
                        5,
                        rounds.stream().map(Round::statusSeconds).toList()));
        results.add(
                new Measurement(
                        name + ": write rate lost after 10 s",
                        "%",
                        20,
                        rounds.stream().map(Round::rateLostPercent).toList()));
    }

    private Round round(Fault fault) throws IOException, InterruptedException {
        String leader = cluster.requireLeader();
        List<ServerReport> healthy = cluster.others(leader).stream().map(apis::get).toList();
        Round round;
        try (var writers = Writers.start(healthy)) {
            double before = writers.measureRate(RATE_WINDOW);
            writers.takeGapSeconds();
            switch (fault) {
                case STALLED_DISK -> disks.get(leader).set(Duration.ofHours(1));
                case SLOW_DISK -> disks.get(leader).set(Duration.ofMillis(900));
                case FILTERED_PORT -> cluster.filterPeers(leader, "tcp dport $raft drop");
            }
            Duration named = awaitCause(healthy.getFirst(), fault);
            Thread.sleep(SETTLED.minus(named));
            double lost = 100 * (1 - writers.measureRate(RATE_WINDOW) / before);
            round = new Round(writers.takeGapSeconds(), named.toMillis() / 1e3, lost);
        }
        disks.get(leader).set(Duration.ZERO);
        cluster.filterPeers(leader);
        cluster.awaitReady(cluster.servers());
        return round;
    }

    private static Duration awaitCause(ServerReport server, Fault fault)
            throws InterruptedException {
        long start = System.nanoTime();
        while (!JsonMapper.shared()
                .readTree(server.text("/trireme/v1/cluster"))
                .required("servers")
                .toString()
                .contains(fault.cause)) {
            if (System.nanoTime() - start > LIMIT.toNanos()) {
                throw new IllegalStateException("status never said: " + fault.cause);
            }
            Thread.sleep(POLL);
        }
        return Duration.ofNanos(System.nanoTime() - start);
    }
}
