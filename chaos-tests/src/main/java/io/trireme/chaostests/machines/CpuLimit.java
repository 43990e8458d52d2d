package io.trireme.chaostests.machines;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Limits a process to a share of one core, in a cgroup of its own; needs root. */
public final class CpuLimit implements AutoCloseable {
    private static final Path V2 = Path.of("/sys/fs/cgroup");
    private static final Path V1 = V2.resolve("cpu");

    /** Of the default period of 100 ms. */
    private static final int MICROS_PER_PERCENT = 1_000;

    private final long pid;
    private final Path original;
    private final Path limited;

    private CpuLimit(long pid, Path original, Path limited) {
        this.pid = pid;
        this.original = original;
        this.limited = limited;
    }

    static CpuLimit apply(long pid, int percent) throws IOException {
        boolean v1 = Files.exists(V1.resolve("cpu.shares"));
        Path root = v1 ? V1 : V2;
        String original =
                Files.readAllLines(Path.of("/proc/" + pid + "/cgroup")).stream()
                        .filter(line -> line.matches(v1 ? "\\d+:(\\w+,)*cpu[,:].*" : "0::.*"))
                        .map(line -> line.substring(line.indexOf('/') + 1))
                        .findFirst()
                        .orElseThrow(() -> new IOException("the cpu cgroup controller is missing"));
        var limit = new CpuLimit(pid, root.resolve(original), root.resolve("trireme-test-" + pid));
        Files.createDirectory(limit.limited);
        try {
            Path quota = limit.limited.resolve(v1 ? "cpu.cfs_quota_us" : "cpu.max");
            Files.writeString(quota, Integer.toString(percent * MICROS_PER_PERCENT));
            limit.moveTo(limit.limited);
        } catch (IOException e) {
            Files.delete(limit.limited);
            throw e;
        }
        return limit;
    }

    private void moveTo(Path cgroup) throws IOException {
        Files.writeString(cgroup.resolve("cgroup.procs"), Long.toString(pid));
    }

    @Override
    public void close() throws IOException {
        try {
            moveTo(original);
        } finally {
            Files.delete(limited);
        }
    }
}
