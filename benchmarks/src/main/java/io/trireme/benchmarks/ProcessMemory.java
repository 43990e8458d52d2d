package io.trireme.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * What a process holds in memory.
 *
 * @param rssMiB all its pages, shared ones too
 * @param pssMiB shared pages divided by those who share them
 */
public record ProcessMemory(double rssMiB, double pssMiB) {
    public static ProcessMemory of(long pid) throws IOException {
        var lines = Files.readAllLines(Path.of("/proc/" + pid + "/smaps_rollup"));
        double rss = 0;
        double pss = 0;
        for (String line : lines) {
            if (line.startsWith("Rss:")) {
                rss = kiB(line) / 1024.0;
            } else if (line.startsWith("Pss:")) {
                pss = kiB(line) / 1024.0;
            }
        }
        return new ProcessMemory(rss, pss);
    }

    /** The sum of the processes' resident memory. */
    public static double residentMiB(List<ProcessHandle> processes) throws IOException {
        double sum = 0;
        for (ProcessHandle process : processes) {
            sum += of(process.pid()).rssMiB();
        }
        return sum;
    }

    private static long kiB(String line) {
        return Long.parseLong(line.replaceAll("\\D", ""));
    }
}
