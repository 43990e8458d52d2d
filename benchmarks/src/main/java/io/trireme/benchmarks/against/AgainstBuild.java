package io.trireme.benchmarks.against;

import io.trireme.benchmarks.Machine;
import io.trireme.benchmarks.load.Arguments;
import io.trireme.benchmarks.load.BadArgumentException;
import io.trireme.chaostests.cluster.TriremeScript;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** The comparison with another build. Its arguments and method are in benchmarks/README.md. */
public final class AgainstBuild {
    private static final Map<String, String> DEFAULTS =
            Map.of(
                    "build",
                    ".",
                    "rows",
                    Arguments.all(Scenario.class),
                    "runs",
                    "5",
                    "seconds",
                    "30",
                    "settle",
                    "60",
                    "secrets",
                    "600");

    /** The unmeasured start of a load is this part of it. */
    private static final int LEAD_DIVISOR = 4;

    private final long beganNanos = System.nanoTime();
    private final Measurements measurements = new Measurements();
    private final Set<Scenario> rows;
    private final Duration length;
    private final Duration settle;
    private final int secrets;
    private final Path parent;

    private AgainstBuild(Arguments given) {
        this.rows = given.some("rows", Scenario.class);
        this.length = Duration.ofSeconds(given.count("seconds"));
        this.settle = Duration.ofSeconds(given.countOrNone("settle"));
        this.secrets = given.count("secrets");
        this.parent = given.folder().toAbsolutePath();
    }

    /**
     * Takes the baseline's directory first. Exits with 1 if a row got worse or a request failed.
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        var given = Arguments.parse(Arrays.copyOfRange(arguments, 1, arguments.length), DEFAULTS);
        var comparison = new AgainstBuild(given);
        int runs = given.count("runs");
        var builds =
                new Pair<>(arguments[0], given.values().get("build"))
                        .map(AgainstBuild::requireBuilt);
        System.out.printf(
                "Machine: %s%nBaseline: %s%nCandidate: %s%n",
                Machine.describe(), builds.baseline(), builds.candidate());
        var scripts = scripts(builds);
        try {
            for (int run = 1; run <= runs; run++) {
                comparison.run(run, scripts);
            }
        } finally {
            System.out.println("\n" + comparison.measurements.table() + "\n");
        }
        List<String> worse = comparison.measurements.worse();
        System.out.println(
                worse.isEmpty() ? "no row got worse" : "worse: " + String.join("; ", worse));
        System.exit(worse.isEmpty() ? 0 : 1);
    }

    private static Path requireBuilt(String directory) {
        if (!Files.isDirectory(Path.of(directory, "deploy/target/dist/lib"))) {
            throw new BadArgumentException(
                    directory + " is not a built checkout; run ./trireme build in it");
        }
        return Path.of(directory).toAbsolutePath().normalize();
    }

    private static Pair<TriremeScript> scripts(Pair<Path> builds) {
        var scripts = builds.map(build -> new TriremeScript(build.resolve("trireme")));
        var cached =
                builds.map(
                        build -> Files.exists(build.resolve("deploy/target/dist/aot/server.aot")));
        if (cached.baseline().equals(cached.candidate())) {
            return scripts;
        }
        System.out.println("One build has no AOT cache, so both run without.");
        String name = "TRIREME_JAVA_OPTIONS";
        return scripts.map(script ->
                script.with(name, "-XX:AOTMode=off " + System.getenv().getOrDefault(name, "")));
    }

    private void run(int run, Pair<TriremeScript> scripts)
            throws IOException, InterruptedException {
        var builds = scripts.map(MeasuredBuild::new);
        try (var _ = builds.baseline();
                var _ = builds.candidate()) {
            var start = builds.atOnce(build -> build.start(parent, secrets));
            for (Scenario row : rows) {
                switch (row) {
                    case START -> measurements.add(run, row, start);
                    case MEMORY -> measurements.add(run, row, builds.atOnce(MeasuredBuild::memory));
                    default -> load(run, row, builds);
                }
                long seconds = Duration.ofNanos(System.nanoTime() - beganNanos).toSeconds();
                System.out.printf(
                        Locale.ROOT,
                        "%4d s  up to run %d, %s%n",
                        seconds,
                        run,
                        measurements.progress(row));
            }
        }
    }

    /** The builds wait for each other after every slice, so they do equal work in equal time. */
    private void load(int run, Scenario row, Pair<MeasuredBuild> builds)
            throws InterruptedException {
        int slicesMax = builds.atOnce(build -> build.prepare(row)).baseline();
        Duration lead = row == Scenario.IDLE ? settle : length.dividedBy(LEAD_DIVISOR);
        int slice = 0;
        long end = System.nanoTime() + lead.toNanos();
        for (; slice < slicesMax / LEAD_DIVISOR && System.nanoTime() - end < 0; slice++) {
            builds.atOnce(MeasuredBuild::runSlice);
        }
        builds.atOnce(MeasuredBuild::readCosts);
        end = System.nanoTime() + length.toNanos();
        do {
            measurements.add(run, row, builds.atOnce(MeasuredBuild::runSlice));
            measurements.add(run, row, builds.atOnce(MeasuredBuild::readCosts));
        } while (++slice < slicesMax && System.nanoTime() - end < 0);
    }
}
