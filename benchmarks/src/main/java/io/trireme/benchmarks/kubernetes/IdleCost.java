package io.trireme.benchmarks.kubernetes;

import io.trireme.benchmarks.ProcessMemory;
import io.trireme.benchmarks.load.Markdown;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.StringJoiner;

/** What a new control plane without clients uses, as the sum of its processes. */
final class IdleCost {
    private static final double MIB = 1 << 20;
    private static final int SECTOR_BYTES = 512;
    private static final int WRITTEN_FIELD = 6;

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
            OptionalLong before = findWrittenBytes(parent);
            Thread.sleep(length);
            cpu = controlPlane.cpuTime().minus(cpu);
            String written =
                    before.isEmpty()
                            ? "unknown"
                            : perDay(findWrittenBytes(parent).orElseThrow() - before.getAsLong());
            table.add(
                    Markdown.row(
                            side.title,
                            Markdown.number(readySeconds) + " s",
                            Markdown.number(ProcessMemory.residentMiB(controlPlane.processes()))
                                    + " MiB",
                            Markdown.number(100.0 * cpu.toMillis() / length.toMillis()) + " %",
                            written));
        }
    }

    /**
     * All writes to the device that holds a directory; empty if its file system names none. A
     * process's own counter is of no use: it counts a whole large folio for each changed block.
     */
    private static OptionalLong findWrittenBytes(Path directory) throws IOException {
        long device = (Long) Files.getAttribute(directory, "unix:dev");
        long major = (device >> 8) & 0xfff;
        long minor = (device & 0xff) | ((device >> 12) & 0xfff00);
        Path counters = Path.of("/sys/dev/block", major + ":" + minor, "stat");
        if (!Files.exists(counters)) {
            return OptionalLong.empty();
        }
        String sectors = Files.readString(counters).strip().split("\\s+", -1)[WRITTEN_FIELD];
        return OptionalLong.of(Long.parseLong(sectors) * SECTOR_BYTES);
    }

    private String perDay(long bytes) {
        return Markdown.number(bytes / MIB * Duration.ofDays(1).dividedBy(length)) + " MiB";
    }

    String table() {
        return table.toString();
    }
}
