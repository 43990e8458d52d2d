package io.trireme.benchmarks.kubernetes;

import io.trireme.benchmarks.Machine;
import io.trireme.benchmarks.controlplane.Side;
import io.trireme.benchmarks.controlplane.StockControlPlane;
import io.trireme.benchmarks.load.Arguments;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;

/** The comparison with Kubernetes. Its arguments and method are in benchmarks/README.md. */
public final class BesideKubernetes implements AutoCloseable {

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
    private final Duration idle;
    private final Results cold = new Results();
    private final Results warm = new Results();

    private BesideKubernetes(Arguments given) {
        this.sides = given.some("of", Side.class);
        this.rows = EnumSet.copyOf(given.some("rows", Row.class));
        this.sizes = Sizes.of(given);
        this.idle = Duration.ofSeconds(given.countOrNone("idle"));
        if (idle.isZero()) {
            rows.removeAll(Set.of(Row.IDLE_CPU, Row.IDLE_MEMORY, Row.IDLE_WRITES));
        }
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
            for (int round = 1; round <= coldRounds && hasTime(); round++) {
                close();
                coldRound("cold " + round);
            }
            for (int round = 1; round <= warmUpRounds; round++) {
                round(without(Row::isMeasuredOnce), "warm-up " + round, new Results());
            }
            for (int round = 1; round <= warmRounds; round++) {
                round(without(Row::isMeasuredOnce), "warm " + round, warm);
            }
        } finally {
            printTables();
        }
    }

    /** Uses a control plane of its own, so that the measured ones stay cold. */
    private void warmUpClient(Sizes small) throws IOException, InterruptedException {
        Side side = sides.iterator().next();
        running.put(side, Loads.open(side.start(programs, parent), small));
        for (Row row : without(Row::isMeasuredAlone)) {
            measure(row, side, "client warm-up", new Results());
        }
        running.remove(side).close();
    }

    private void coldRound(String label) throws IOException, InterruptedException {
        for (Side side : rows.stream().anyMatch(Row::isMeasuredAlone) ? sides : Set.<Side>of()) {
            NewCluster.measure(side, programs, parent, idle)
                    .forEach((row, value) ->
                            add(row, side, new Sample(value, Optional.empty()), label, cold));
        }
        for (Side side : sides) {
            running.put(side, Loads.open(side.start(programs, parent), sizes));
            if (rows.contains(Row.FIRST_PUT_64)) {
                measure(Row.FIRST_PUT_64, side, label, cold);
            }
        }
        round(without(row -> row.isMeasuredAlone() || row == Row.FIRST_PUT_64), label, cold);
    }

    private List<Row> without(Predicate<Row> omitted) {
        return rows.stream().filter(omitted.negate()).toList();
    }

    /** Measures each row on the sides in turn, until the time is up. */
    private void round(List<Row> order, String label, Results results) throws InterruptedException {
        for (Row row : order) {
            if (!hasTime()) {
                return;
            }
            for (Side side : sides) {
                measure(row, side, label, results);
            }
        }
    }

    private void measure(Row row, Side side, String label, Results results)
            throws InterruptedException {
        Loads loads = running.get(side);
        var other = Optional.ofNullable(running.get(side.other())).map(Loads::controlPlane);

        try {
            add(
                    row,
                    side,
                    loads.measure(row, new Meter(loads.controlPlane(), other)),
                    label,
                    results);
        } catch (IOException | ExecutionException | RuntimeException e) {
            results.fail(row, side);
            print(
                    label,
                    side,
                    row,
                    "FAILED: " + e + (e.getCause() == null ? "" : ", caused by " + e.getCause()));
        }
    }

    private void add(Row row, Side side, Sample sample, String label, Results results) {
        results.add(row, side, sample);
        print(label, side, row, sample.describe(row));
    }

    private void print(String label, Side side, Row row, String text) {
        System.out.printf(
                Locale.ROOT,
                "%4d s  %-10s %s, %s: %s%n",
                since(beganNanos).toSeconds(),
                side.title,
                label,
                row.name().toLowerCase(Locale.ROOT),
                text);
    }

    private void printTables() {
        System.out.println("\nCold:\n\n" + cold.table(rows, sizes));
        System.out.println(
                "\nWarm:\n\n" + warm.table(Set.copyOf(without(Row::isMeasuredOnce)), sizes));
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
        running.clear();
    }
}
