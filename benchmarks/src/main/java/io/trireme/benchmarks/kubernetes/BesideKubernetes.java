package io.trireme.benchmarks.kubernetes;

import io.trireme.benchmarks.Machine;
import io.trireme.benchmarks.controlplane.StockControlPlane;
import io.trireme.benchmarks.load.Arguments;
import io.trireme.benchmarks.load.Markdown;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;

/** The comparison with Kubernetes. Its arguments and method are in benchmarks/README.md. */
public final class BesideKubernetes implements AutoCloseable {
    private static final Duration FIRST_LOAD = Duration.ofSeconds(10);
    private static final Map<String, String> DEFAULTS =
            Map.ofEntries(
                    Map.entry("programs", "target/kubernetes/bin"),
                    Map.entry("of", Arguments.all(Side.class)),
                    Map.entry("rows", Arguments.all(Row.class)),
                    Map.entry("runs", "1"),
                    Map.entry("starts", "1"),
                    Map.entry("warmup", "0"),
                    Map.entry("idle", "120"),
                    Map.entry("client-warmup", "2"),
                    Map.entry("minutes", "120"),
                    Map.entry("seconds", "20"),
                    Map.entry("listed", "5000"),
                    Map.entry("watchers", "500"),
                    Map.entry("nodes", "1000"),
                    Map.entry("pods", "2000"));

    private final long beganNanos = System.nanoTime();
    private final Set<Side> sides;
    private final Set<Row> rows;
    private final Sizes sizes;
    private final Duration timeLimit;
    private final Path programs;
    private final Path parent;
    private final Map<Side, Loads> running = new EnumMap<>(Side.class);
    private final Starts starts = new Starts();
    private final IdleCost idleCost;
    private final Results cold = new Results();
    private final Results warm = new Results();

    private BesideKubernetes(Arguments given) {
        this.sides = given.some("of", Side.class);
        this.rows = given.some("rows", Row.class);
        this.sizes = Sizes.of(given);
        this.idleCost = new IdleCost(Duration.ofSeconds(given.countOrNone("idle")));
        this.timeLimit = Duration.ofMinutes(given.count("minutes"));
        this.programs = Path.of(given.values().get("programs")).toAbsolutePath();
        this.parent = given.folder().toAbsolutePath();
    }

    /**
     * Prints Markdown tables, and exits with 1 if a request failed or a goal is missed in the first
     * round.
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        var given = Arguments.parse(arguments, DEFAULTS);
        boolean passed;
        try (var comparison = new BesideKubernetes(given)) {
            comparison.run(
                    given.countOrNone("client-warmup"),
                    given.count("starts"),
                    given.countOrNone("warmup"),
                    given.countOrNone("runs"));
            passed = comparison.passed();
        }
        System.exit(passed ? 0 : 1);
    }

    private void run(int clientWarmUpSeconds, int coldRounds, int warmUpRounds, int warmRounds)
            throws IOException, InterruptedException {
        System.out.println("Machine: " + Machine.describe());
        if (sides.contains(Side.KUBERNETES)) {
            System.out.println("Peer: " + StockControlPlane.versions(programs));
        }
        if (clientWarmUpSeconds > 0) {
            warmUpClient(Sizes.clientWarmUp(clientWarmUpSeconds));
        }
        try {
            for (Side side : sides) {
                idleCost.measure(side, programs, parent);
            }
            for (int round = 1; round <= coldRounds && hasTime(); round++) {
                for (Side side : sides) {
                    startAndMeasure(side, "cold " + round);
                    if (round < coldRounds) {
                        running.remove(side).close();
                    }
                }
            }
            for (int round = 1; round <= warmUpRounds; round++) {
                round(sides, repeated(), "warm-up " + round, new Results());
            }
            for (int round = 1; round <= warmRounds; round++) {
                round(sides, repeated(), "warm " + round, warm);
            }
        } finally {
            printTables();
        }
    }

    /** Uses a control plane of its own, so that the measured ones stay cold. */
    private void warmUpClient(Sizes small) throws IOException, InterruptedException {
        Side side = sides.iterator().next();
        running.put(side, Loads.open(side.start(programs, parent), small));
        for (Row row : rows) {
            measure(row, side, "client warm-up", new Results());
        }
        running.remove(side).close();
    }

    private void startAndMeasure(Side side, String label) throws IOException, InterruptedException {
        long launched = System.nanoTime();
        var controlPlane = side.start(programs, parent);
        double readySeconds = since(launched).toMillis() / 1e3;
        running.put(side, Loads.open(controlPlane, sizes));
        print(label, side, "ready after " + Markdown.number(readySeconds) + " s");
        try {
            double first = running.get(side).createConfigMapsFor(FIRST_LOAD);
            starts.add(side, new Starts.Start(readySeconds, first));
            print(
                    label,
                    side,
                    "first 10 s: " + Markdown.number(first) + " ConfigMap creates a second");
        } catch (IOException | IllegalStateException e) {
            cold.fail(Row.CONFIGMAP_PROTOBUF, side);
            print(label, side, "first 10 s: FAILED: " + e);
        }
        print(label, side, "the rows begin " + since(launched).toSeconds() + " s after the start");
        round(Set.of(side), List.copyOf(rows), label, cold);
    }

    private List<Row> repeated() {
        return rows.stream().filter(row -> !row.isMeasuredOnce()).toList();
    }

    /** Measures each row on these sides in turn, until the time is up. */
    private void round(Set<Side> measured, List<Row> order, String label, Results results)
            throws InterruptedException {
        for (Row row : order) {
            if (!hasTime()) {
                return;
            }
            for (Side side : measured) {
                measure(row, side, label, results);
            }
        }
    }

    private void measure(Row row, Side side, String label, Results results)
            throws InterruptedException {
        Loads loads = running.get(side);
        var idle = Optional.ofNullable(running.get(side.other())).map(Loads::controlPlane);
        String name = row.name().toLowerCase(Locale.ROOT);
        try {
            Sample sample = loads.measure(row, new Meter(loads.controlPlane(), idle));
            results.add(row, side, sample);
            print(label, side, name + ": " + sample.describe(row));
        } catch (IOException | ExecutionException | RuntimeException e) {
            results.fail(row, side);
            print(
                    label,
                    side,
                    name
                            + ": FAILED: "
                            + e
                            + (e.getCause() == null ? "" : ", caused by " + e.getCause()));
        }
    }

    private void print(String label, Side side, String text) {
        System.out.printf(
                Locale.ROOT,
                "%4d s  %-10s %s, %s%n",
                since(beganNanos).toSeconds(),
                side.title,
                label,
                text);
    }

    private void printTables() {
        System.out.println("\nCold:\n\n" + cold.table(rows, sizes));
        System.out.println("\nWarm:\n\n" + warm.table(rows, sizes));
        System.out.println("\n" + starts.table(warm));
        System.out.println("\n" + idleCost.table());
    }

    private boolean passed() {
        return !cold.hasFailures()
                && !warm.hasFailures()
                && (sides.size() == 1 || cold.meetsGoals(rows));
    }

    private boolean hasTime() {
        return since(beganNanos).compareTo(timeLimit) < 0;
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }

    @Override
    public void close() throws IOException {
        for (Loads loads : running.values()) {
            loads.close();
        }
    }
}
