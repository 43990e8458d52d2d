package io.trireme.benchmarks.api;

import io.trireme.benchmarks.Machine;
import io.trireme.benchmarks.load.Arguments;
import io.trireme.benchmarks.load.ClosedLoop;
import io.trireme.benchmarks.load.Markdown;
import io.trireme.benchmarks.load.Medians;
import io.trireme.benchmarks.load.PhaseResult;
import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.chaostests.cluster.TriremeScript;
import io.trireme.chaostests.machines.FileTree;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The archive's cost in write rate and in space, and the time to read it. */
public final class ArchiveFigures {
    private static final int CLIENTS = 64;

    private enum Phase {
        RATE,
        IDLE,
        HISTORY,
        RESTORE,
        VERIFY,
        RECOVER
    }

    private ArchiveFigures() {}

    /** Measures and prints rows for docs/evidence/benchmarks.md. */
    public static void main(String[] arguments) throws Exception {
        var given =
                Arguments.parse(
                        arguments,
                        Map.of(
                                "phases",
                                Arguments.all(Phase.class),
                                "rounds",
                                "9",
                                "warmup",
                                "30",
                                "idle",
                                "600",
                                "mib",
                                "1024"));
        System.out.println(
                "Machine: "
                        + Machine.describe()
                        + "\n\n"
                        + Markdown.header("what", "goal", "result", "met"));
        boolean met = true;
        for (Phase phase : given.some("phases", Phase.class)) {
            Path root = Files.createTempDirectory(given.folder(), "trireme-");
            try {
                met &=
                        switch (phase) {
                            case RATE ->
                                    report("cost in write rate", 5, "%", costPercent(root, given));
                            case IDLE ->
                                    report(
                                            "an idle cluster's changes",
                                            10,
                                            "MiB a day",
                                            idleMibPerDay(root, given.count("idle")));
                            case HISTORY ->
                                    report(
                                            "one object's history among a million changes",
                                            2,
                                            "s",
                                            LargeArchives.historySeconds(root));
                            case RESTORE ->
                                    report(
                                            "restore of "
                                                    + given.count("mib")
                                                    + " MiB and 100,000 changes",
                                            120,
                                            "s",
                                            LargeArchives.restoreSeconds(root, given.count("mib")));
                            case RECOVER ->
                                    report(
                                            "recover to the first write, with "
                                                    + RecoveryTime.MIB
                                                    + " MiB of objects",
                                            60,
                                            "s",
                                            RecoveryTime.seconds(root));
                            case VERIFY ->
                                    report(
                                            "backup verify of "
                                                    + given.count("mib")
                                                    + " MiB and 100,000 changes",
                                            180,
                                            "s",
                                            LargeArchives.verifySeconds(root, given.count("mib")));
                        };
            } finally {
                FileTree.delete(root);
            }
        }
        System.exit(met ? 0 : 1);
    }

    private static boolean report(String what, int goal, String unit, double result) {
        System.out.println(
                Markdown.row(
                        what,
                        "under " + goal + " " + unit,
                        Markdown.number(result) + " " + unit,
                        result < goal ? "yes" : "**no**"));
        return result < goal;
    }

    /** Two single servers run at once and get load in turns, so that noise affects both. */
    private static double costPercent(Path root, Arguments given)
            throws IOException, InterruptedException {
        try (var with =
                        RunningCluster.upWithSettings(
                                Files.createDirectory(root.resolve("with")),
                                1,
                                List.of(offSite(root)));
                var without =
                        RunningCluster.upWithSettings(
                                Files.createDirectory(root.resolve("without")),
                                1,
                                List.of("archive-retention=0"));
                var toWith = HttpConnections.open(with, "server-1", CLIENTS);
                var toWithout = HttpConnections.open(without, "server-1", CLIENTS)) {
            ClosedLoop.Call archived = new Calls(toWith).create();
            ClosedLoop.Call plain = new Calls(toWithout).create();
            ClosedLoop.warmUp(CLIENTS, Duration.ofSeconds(given.count("warmup")), archived);
            ClosedLoop.warmUp(CLIENTS, Duration.ofSeconds(given.count("warmup")), plain);
            var ratios = new ArrayList<Double>();
            for (int i = 0; i < given.count("rounds"); i++) {
                ratios.add(perSecond(archived) / perSecond(plain));
            }
            System.err.println(
                    "write rate with the archive, relative to without, by round: " + ratios);
            return 100 * (1 - Medians.of(ratios, ratio -> ratio));
        }
    }

    private static double perSecond(ClosedLoop.Call call) throws InterruptedException {
        PhaseResult result =
                ClosedLoop.run(CLIENTS, Duration.ofMillis(200), Duration.ofSeconds(2), call);
        if (result.errors() > 0) {
            throw new IllegalStateException(result.errors() + " requests failed");
        }
        return result.perSecond();
    }

    /** Off site, where the files are smaller and so cost more than on a server. */
    private static double idleMibPerDay(Path root, int seconds)
            throws IOException, InterruptedException {
        try (var _ =
                RunningCluster.up(
                        TriremeScript.require(),
                        Files.createDirectory(root.resolve("idle")),
                        1,
                        3,
                        "hollow",
                        "--set=" + offSite(root))) {
            Thread.sleep(Duration.ofSeconds(30));
            long before = sizeBytes(root.resolve("off-site"));
            Thread.sleep(Duration.ofSeconds(seconds));
            return (double) (sizeBytes(root.resolve("off-site")) - before)
                    / seconds
                    * 86_400
                    / (1 << 20);
        }
    }

    private static String offSite(Path root) throws IOException {
        return "archive-url=" + Files.createDirectory(root.resolve("off-site")).toAbsolutePath();
    }

    private static long sizeBytes(Path directory) throws IOException {
        try (var files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile)
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        }
    }
}
