package io.trireme.benchmarks.kubernetes;

import io.trireme.benchmarks.Machine;
import io.trireme.benchmarks.ProcessMemory;
import io.trireme.benchmarks.controlplane.StockControlPlane;
import io.trireme.benchmarks.load.Arguments;
import io.trireme.benchmarks.load.BadArgumentException;
import io.trireme.benchmarks.load.Markdown;
import io.trireme.benchmarks.load.Medians;
import io.trireme.chaostests.cluster.ImageRunner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The container image's start and memory, beside one kube-apiserver with etcd. */
public final class ImageStart {
    private static final int MEMORY_GOAL_MIB = 350;

    private record Start(Duration ready, double residentMiB) {
        double seconds() {
            return ready.toMillis() / 1e3;
        }
    }

    private ImageStart() {}

    /** Prints a Markdown table, and exits with 1 if a goal is missed. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        var given =
                Arguments.parse(
                        arguments,
                        Map.of(
                                "archive",
                                "",
                                "programs",
                                "target/kubernetes/bin",
                                "rounds",
                                "5",
                                "settle",
                                "5"));
        Path archive = Path.of(given.values().get("archive"));
        if (!Files.isRegularFile(archive)) {
            throw new BadArgumentException(
                    "archive= must name the file that ./trireme package image wrote");
        }
        Path programs = Path.of(given.values().get("programs")).toAbsolutePath();
        var settle = Duration.ofSeconds(given.countOrNone("settle"));
        System.out.println("Machine: " + Machine.describe());
        System.out.println("Peer: " + StockControlPlane.versions(programs));
        var ours = new ArrayList<Start>();
        var theirs = new ArrayList<Start>();
        try (var runner = ImageRunner.open(archive)) {
            for (int round = 0; round < given.count("rounds"); round++) {
                ours.add(startImage(runner, settle));
                theirs.add(startKubernetes(programs, given.folder().toAbsolutePath(), settle));
            }
        }
        System.out.println(Markdown.header("system", "ready after", "range", "resident memory"));
        System.out.println(row("the image", ours));
        System.out.println(row("kube-apiserver and etcd", theirs));
        boolean sooner = Medians.of(ours, Start::seconds) < Medians.of(theirs, Start::seconds);
        System.exit(sooner && Medians.of(ours, Start::residentMiB) < MEMORY_GOAL_MIB ? 0 : 1);
    }

    private static Start startImage(ImageRunner runner, Duration settle)
            throws IOException, InterruptedException {
        long launched = System.nanoTime();
        var container = runner.startContainer("measured", List.of());
        ImageRunner.awaitReady(container);
        var ready = Duration.ofNanos(System.nanoTime() - launched);
        Thread.sleep(settle);
        ProcessHandle process = runner.controlPlane();
        var start = new Start(ready, ProcessMemory.of(process.pid()).rssMiB());
        process.destroy();
        container.await(Duration.ofMinutes(1)).requireSuccess();
        return start;
    }

    private static Start startKubernetes(Path programs, Path parent, Duration settle)
            throws IOException, InterruptedException {
        try (var stock = StockControlPlane.empty(programs, parent)) {
            Duration ready = stock.startSingle();
            Thread.sleep(settle);
            return new Start(ready, ProcessMemory.residentMiB(stock.processes()));
        }
    }

    private static String row(String system, List<Start> starts) {
        var seconds = starts.stream().mapToDouble(Start::seconds).summaryStatistics();
        return Markdown.row(
                system,
                Markdown.number(Medians.of(starts, Start::seconds)) + " s",
                Markdown.number(seconds.getMin())
                        + " to "
                        + Markdown.number(seconds.getMax())
                        + " s",
                Markdown.number(Medians.of(starts, Start::residentMiB)) + " MiB");
    }
}
