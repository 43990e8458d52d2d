package io.trireme.benchmarks.etcd;

import io.trireme.benchmarks.Machine;
import io.trireme.benchmarks.load.Arguments;
import io.trireme.benchmarks.load.Markdown;
import io.trireme.benchmarks.load.Medians;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** The time that an empty member takes to install a snapshot, beside etcd. */
public final class InstallTimes {
    private static final int VALUE_BYTES = 1_024;

    private final int keys;
    private final int runs;
    private final Duration settle;
    private final Path parent;
    private final Map<SystemUnderTest, RunningMembers> loaded =
            new EnumMap<>(SystemUnderTest.class);
    private final Map<SystemUnderTest, List<Install>> installs =
            new EnumMap<>(SystemUnderTest.class);

    private record Install(double seconds, PutLatency puts) {}

    private InstallTimes(Arguments given) {
        this.keys = given.count("keys");
        this.runs = given.count("runs");
        this.settle = Duration.ofSeconds(given.countOrNone("settle"));
        this.parent = given.folder();
    }

    /** Prints a Markdown table, and exits with 1 if Trireme is slower or fails a put. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        var given =
                Arguments.parse(
                        arguments,
                        Map.of(
                                "keys",
                                "1000000",
                                "runs",
                                "3",
                                "settle",
                                "20",
                                "of",
                                SystemUnderTest.ALL));
        var times = new InstallTimes(given);
        var systems = List.copyOf(given.some("of", SystemUnderTest.class));
        System.out.println("Machine: " + Machine.describe());
        times.loadAndMeasure(systems);
        times.printTable();
        System.exit(times.passed() ? 0 : 1);
    }

    /** Keeps each system running while it loads the next, so that their runs can alternate. */
    private void loadAndMeasure(List<SystemUnderTest> unloaded)
            throws IOException, InterruptedException {
        if (unloaded.isEmpty()) {
            alternate();
            return;
        }
        SystemUnderTest system = unloaded.getFirst();
        RunFolder.use(
                parent,
                System.out,
                places -> {
                    try (var processes = MemberProcesses.start(system, places);
                            var connections = new EtcdConnections(places)) {
                        String leader =
                                connections.awaitLeader(processes, MemberProcesses.START_LIMIT);
                        load(new RunningMembers(system, places, processes, connections, leader));
                        loadAndMeasure(unloaded.subList(1, unloaded.size()));
                    }
                });
    }

    private void load(RunningMembers members) throws InterruptedException {
        double seconds = BulkLoad.write(leaderStubs(members), puts(), keys);
        members.awaitAllFollow();
        loaded.put(members.contender(), members);
        System.out.println(
                members.contender().title + ": loaded in " + Markdown.number(seconds) + " s");
    }

    private void alternate() throws IOException, InterruptedException {
        for (int run = 0; run < runs; run++) {
            for (RunningMembers members : loaded.values()) {
                // Both stores go on with compactions and syncs after their last work.
                Thread.sleep(settle);
                Install install = install(members);
                installs.computeIfAbsent(members.contender(), _ -> new ArrayList<>()).add(install);
                System.out.println(
                        members.contender().title
                                + ": installed in "
                                + Markdown.number(install.seconds())
                                + " s");
            }
        }
    }

    private Install install(RunningMembers members) throws IOException, InterruptedException {
        var seconds = new double[1];
        try (var paced = new PacedPuts(leaderStubs(members), puts())) {
            PutLatency latency =
                    paced.during(() -> {
                        seconds[0] = new Installation(members, members.follower()).run();
                        return System.nanoTime();
                    });
            return new Install(seconds[0], latency);
        }
    }

    private Puts puts() {
        return new Puts("/install/", keys, VALUE_BYTES);
    }

    private static KvStubs leaderStubs(RunningMembers members) {
        return KvStubs.of(members.connections().to(members.leader()));
    }

    private void printTable() {
        System.out.println();
        System.out.println(Markdown.header("store", "install", "put p99 meanwhile", "failed puts"));
        installs.forEach((system, all) -> System.out.println(row(system, all)));
        if (!passed()) {
            System.out.println("\nMissed the goal: no slower than etcd, and no failed put.");
        }
    }

    private static String row(SystemUnderTest system, List<Install> all) {
        return Markdown.row(
                system.title,
                Markdown.number(Medians.of(all, Install::seconds)) + " s",
                Markdown.number(Medians.of(all, one -> one.puts().millis().p99())) + " ms",
                Long.toString(failedPuts(all)));
    }

    private static long failedPuts(List<Install> all) {
        return all.stream().mapToLong(one -> one.puts().errors()).sum();
    }

    private boolean passed() {
        var trireme = installs.get(SystemUnderTest.TRIREME);
        var etcd = installs.get(SystemUnderTest.ETCD);
        return trireme == null
                || (failedPuts(trireme) == 0
                        && (etcd == null
                                || Medians.of(trireme, Install::seconds)
                                        <= Medians.of(etcd, Install::seconds)));
    }
}
