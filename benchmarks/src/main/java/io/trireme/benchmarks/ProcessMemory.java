package io.trireme.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The resident memory of processes, including the pages that they share. */
public final class ProcessMemory {
    private ProcessMemory() {}

    /** The sum for all processes. */
    public static double residentMiB(List<ProcessHandle> processes) throws IOException {
        long kiB = 0;
        for (ProcessHandle process : processes) {
            for (String line :
                    Files.readAllLines(Path.of("/proc/" + process.pid() + "/smaps_rollup"))) {
                if (line.startsWith("Rss:")) {
                    kiB += Long.parseLong(line.replaceAll("\\D", ""));
                }
            }
        }
        return kiB / 1024.0;
    }
}
