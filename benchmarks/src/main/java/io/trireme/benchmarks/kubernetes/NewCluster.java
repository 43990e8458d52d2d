package io.trireme.benchmarks.kubernetes;

import io.trireme.benchmarks.ProcessMemory;
import io.trireme.benchmarks.controlplane.Side;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.OptionalLong;

/** How soon a new control plane works, and what its processes then use together without clients. */
final class NewCluster {
    private static final double MIB = 1 << 20;
    private static final int SECTOR_BYTES = 512;
    private static final int WRITTEN_FIELD = 6;

    /** A controller creates it. */
    private static final String ACCOUNT = "/api/v1/namespaces/default/serviceaccounts/default";

    private NewCluster() {}

    /**
     * @param idle the length of the idle measurement, and of the pause before it; zero leaves it
     *     out
     */
    static Map<Row, Double> measure(Side side, Path programs, Path parent, Duration idle)
            throws IOException, InterruptedException {
        var values = new EnumMap<Row, Double>(Row.class);
        long launched = System.nanoTime();
        try (var controlPlane = side.start(programs, parent)) {
            controlPlane.awaitOk(controlPlane.apiServers().getFirst(), ACCOUNT);
            values.put(Row.CONTROLLERS, (System.nanoTime() - launched) / 1e9);
            if (idle.isZero()) {
                return values;
            }
            Thread.sleep(idle);
            Duration cpu = controlPlane.cpuTime();
            OptionalLong before = findWrittenBytes(parent);
            Thread.sleep(idle);
            values.put(
                    Row.IDLE_CPU,
                    100.0 * controlPlane.cpuTime().minus(cpu).toMillis() / idle.toMillis());
            values.put(Row.IDLE_MEMORY, ProcessMemory.residentMiB(controlPlane.processes()));
            findWrittenBytes(parent)
                    .ifPresent(after ->
                            values.put(
                                    Row.IDLE_WRITES,
                                    (after - before.orElseThrow())
                                            / MIB
                                            * Duration.ofDays(1).dividedBy(idle)));
            return values;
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
}
