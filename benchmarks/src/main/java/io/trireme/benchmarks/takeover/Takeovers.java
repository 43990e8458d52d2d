package io.trireme.benchmarks.takeover;

import io.trireme.benchmarks.Machine;
import io.trireme.benchmarks.load.Arguments;
import io.trireme.benchmarks.load.BadArgumentException;
import io.trireme.chaostests.cluster.ClusterState;
import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.chaostests.cluster.TriremeScript;
import io.trireme.node.task.Deadline;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The time from the loss of the controllers' leader to its successor's first write. The arguments
 * and the method are in benchmarks/README.md.
 */
public final class Takeovers {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String CONTROLLERS = "controller-manager";

    private final RunningCluster cluster;
    private final Build build;
    private final Duration age;
    private final PrintStream out;

    /** Before it, the server that was started last is too young for the next loss. */
    private Deadline aged = Deadline.now();

    private Takeovers(RunningCluster cluster, Build build, Duration age, PrintStream out) {
        this.age = age;
        this.build = build;
        this.cluster = cluster;
        this.out = out;
    }

    /** How a leader is lost, and what the takeover may cost. */
    private enum Loss {
        KILLED("`kill -9` of the controllers' leader", 1.0),
        STOPPED("planned stop (SIGTERM)", 0.3),
        SILENT("leader silent (SIGSTOP)", 3.0);

        private final String title;
        private final double goalSeconds;

        Loss(String title, double goalSeconds) {
            this.title = title;
            this.goalSeconds = goalSeconds;
        }
    }

    /**
     * A checkout, and its takeovers of all rounds.
     *
     * @param label a suffix for its result rows
     */
    private record Build(TriremeScript script, String label, Map<Loss, List<Double>> seconds) {
        Build(TriremeScript script, String label) {
            this(script, label, new EnumMap<>(Loss.class));
        }

        static Build of(String name) throws IOException {
            Path checkout = Path.of(name).toAbsolutePath();
            if (!hasCurrentAotCache(checkout.resolve("deploy/target/dist"))) {
                throw new BadArgumentException(
                        "against=%s has no build with a current AOT cache; run `./trireme build` there"
                                .formatted(name));
            }
            return new Build(new TriremeScript(checkout.resolve("trireme")), " in " + name);
        }

        private static boolean hasCurrentAotCache(Path distribution) throws IOException {
            long created = distribution.resolve("aot/server.aot").toFile().lastModified();
            if (created == 0) {
                return false;
            }
            try (var jars = Files.list(distribution.resolve("lib"))) {
                return jars.allMatch(jar -> jar.toFile().lastModified() <= created);
            }
        }

        void add(Loss loss, double time) {
            seconds.computeIfAbsent(loss, _ -> new ArrayList<>()).add(time);
        }

        Stream<TakeoverTimes> results() {
            return seconds.entrySet().stream()
                    .map(one ->
                            new TakeoverTimes(
                                    one.getKey().title + label,
                                    one.getKey().goalSeconds,
                                    one.getValue()));
        }
    }

    public static void main(String[] arguments) throws Exception {
        var given =
                Arguments.parse(
                        arguments,
                        Map.of(
                                "kills", "50", "stops", "20", "pauses", "10", "against", "",
                                "rounds", "1", "age", "0"));
        var counts = new EnumMap<Loss, Integer>(Loss.class);
        counts.put(Loss.KILLED, given.countOrNone("kills"));
        counts.put(Loss.STOPPED, given.countOrNone("stops"));
        counts.put(Loss.SILENT, given.countOrNone("pauses"));
        var builds = new ArrayList<>(List.of(new Build(TriremeScript.require(), "")));
        String against = given.values().get("against");
        if (!against.isEmpty()) {
            builds.add(Build.of(against));
        }
        var age = Duration.ofSeconds(given.countOrNone("age"));
        var out = System.out;
        out.println("Machine: " + Machine.describe() + "\n");
        for (int round = 0; round < given.count("rounds"); round++) {
            // The order alternates, so that the machine's drift affects both builds alike.
            for (Build build : round % 2 == 0 ? builds : builds.reversed()) {
                Path directory = Files.createTempDirectory("trireme-cluster-");
                try (var cluster = RunningCluster.up(build.script(), directory, 3, 0, "hollow")) {
                    new Takeovers(cluster, build, age, out).measure(counts);
                }
            }
        }
        var results = builds.stream().flatMap(Build::results).toList();
        out.println("\n" + TakeoverTimes.HEADER);
        results.forEach(result -> out.println(result.row()));
        System.exit(builds.getFirst().results().allMatch(TakeoverTimes::met) ? 0 : 1);
    }

    private void measure(Map<Loss, Integer> counts) throws IOException, InterruptedException {
        cluster.kubectl()
                .runWithInput(SuccessorWatch.manifests(), "apply", "-f", "-")
                .requireSuccess();
        for (var loss : counts.entrySet()) {
            for (int i = 1; i <= loss.getValue(); i++) {
                build.add(loss.getKey(), lose(loss.getKey(), i));
            }
        }
    }

    private double lose(Loss loss, int number) throws IOException, InterruptedException {
        var state = cluster.awaitStatus(ClusterState::whole, LIMIT);
        String leader = state.holder(CONTROLLERS).orElseThrow();
        boolean ledLog = state.raftLeader().orElseThrow().equals(leader);
        String other = others(leader).getFirst();
        var process = cluster.process(leader);
        double wrote;
        try (var watch = SuccessorWatch.open(cluster, other)) {
            watch.awaitWork(LIMIT);
            Thread.sleep(aged.left());
            long lost = System.nanoTime();
            switch (loss) {
                case KILLED -> process.destroyForcibly();
                case STOPPED -> process.destroy();
                case SILENT -> cluster.pause(leader);
            }
            var times = watch.awaitSuccessor(LIMIT);
            wrote = (times.wroteNanos() - lost) / 1e9;
            out.printf(
                    Locale.ROOT,
                    "%-7s %2d  %s%s%s: successor leads after %.3f s, first write after %.3f s (load %s)%n",
                    loss,
                    number,
                    leader,
                    build.label(),
                    ledLog ? ", which led the log too" : "",
                    (times.leadsNanos() - lost) / 1e9,
                    wrote,
                    Machine.load());
        }
        if (loss == Loss.SILENT) {
            cluster.resume(leader);
        } else {
            process.onExit().join();
            aged = Deadline.in(age);
            cluster.restart();
        }
        return wrote;
    }

    private List<String> others(String leader) throws IOException {
        return cluster.servers().stream().filter(server -> !server.equals(leader)).toList();
    }
}
