package io.trireme.benchmarks.controlplane;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The voluntary and involuntary context switches of processes at one moment. Linux counts them for
 * each thread, so those of a thread that exits between two readings are missed.
 *
 * @param byThread by thread ID
 */
public record ContextSwitches(Map<Long, Long> byThread) {
    public ContextSwitches {
        byThread = Map.copyOf(byThread);
    }

    public static ContextSwitches of(List<ProcessHandle> processes) throws IOException {
        var byThread = new HashMap<Long, Long>();
        for (ProcessHandle process : processes) {
            try (var threads =
                    Files.newDirectoryStream(Path.of("/proc/" + process.pid() + "/task"))) {
                for (Path thread : threads) {
                    byThread.put(
                            Long.valueOf(thread.getFileName().toString()), parse(status(thread)));
                }
            }
        }
        return new ContextSwitches(byThread);
    }

    /** Empty for a thread that has exited. */
    private static String status(Path thread) throws IOException {
        try {
            // A thread's name is cut off at a byte, and may not be valid UTF-8.
            return Files.readString(thread.resolve("status"), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            if (Files.exists(thread)) {
                throw e;
            }
            return "";
        }
    }

    static long parse(String status) {
        return status.lines()
                .filter(line ->
                        line.startsWith("voluntary_ctxt_switches:")
                                || line.startsWith("nonvoluntary_ctxt_switches:"))
                .mapToLong(line -> Long.parseLong(line.substring(line.indexOf(':') + 1).strip()))
                .sum();
    }

    /** The number of switches since an earlier reading. */
    public long since(ContextSwitches before) {
        return byThread.entrySet().stream()
                .mapToLong(thread ->
                        Math.max(
                                0,
                                thread.getValue()
                                        - before.byThread.getOrDefault(thread.getKey(), 0L)))
                .sum();
    }
}
