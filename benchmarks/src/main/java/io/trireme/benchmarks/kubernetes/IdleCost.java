package io.trireme.benchmarks.kubernetes;

import io.trireme.benchmarks.ProcessMemory;
import io.trireme.benchmarks.controlplane.MeasuredControlPlane;
import io.trireme.benchmarks.load.Markdown;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.StringJoiner;

/** What a new control plane without clients uses, as the sum of its processes. */
final class IdleCost {
    private static final double MIB = 1 << 20;

    private final Duration length;
    private final StringJoiner table =
            new StringJoiner("\n")
                    .add(
                            Markdown.header(
                                    "idle system",
                                    "ready after",
                                    "resident memory",
                                    "CPU, of one core",
                                    "written a day"));

    /**
     * @param length of the measurement, and of the pause before it; zero measures nothing
     */
    IdleCost(Duration length) {
        this.length = length;
    }

    void measure(Side side, Path programs, Path parent) throws IOException, InterruptedException {
        if (length.isZero()) {
            return;
        }
        long launched = System.nanoTime();
        try (var controlPlane = side.start(programs, parent)) {
            double readySeconds = (System.nanoTime() - launched) / 1e9;
            Thread.sleep(length);
            Duration cpu = controlPlane.cpuTime();
            long written = writtenBytes(controlPlane);
            Thread.sleep(length);
            cpu = controlPlane.cpuTime().minus(cpu);
            written = writtenBytes(controlPlane) - written;
            double days = (double) length.toSeconds() / Duration.ofDays(1).toSeconds();
            table.add(
                    Markdown.row(
                            side.title,
                            Markdown.number(readySeconds) + " s",
                            Markdown.number(ProcessMemory.residentMiB(controlPlane.processes()))
                                    + " MiB",
                            Markdown.number(100.0 * cpu.toMillis() / length.toMillis()) + " %",
                            Markdown.number(written / MIB / days) + " MiB"));
        }
    }

    /** Pages that the processes dirtied; the file system's journal is not counted. */
    private static long writtenBytes(MeasuredControlPlane controlPlane) throws IOException {
        long sum = 0;
        for (ProcessHandle process : controlPlane.processes()) {
            sum +=
                    Files.readAllLines(Path.of("/proc/" + process.pid() + "/io")).stream()
                            .filter(line -> line.startsWith("write_bytes:"))
                            .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                            .sum();
        }
        return sum;
    }

    String table() {
        return table.toString();
    }
}
