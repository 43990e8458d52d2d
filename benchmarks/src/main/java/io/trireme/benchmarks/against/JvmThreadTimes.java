package io.trireme.benchmarks.against;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The CPU time of the compiler and collector threads of some JVMs. */
final class JvmThreadTimes {
    private record ThreadTime(String name, long nanos) {}

    /** By directory in /proc. Idle compiler threads exit, and their last reading stays here. */
    private final Map<Path, ThreadTime> threads = new HashMap<>();

    void update(List<ProcessHandle> processes) throws IOException {
        for (ProcessHandle process : processes) {
            try (var tasks =
                    Files.newDirectoryStream(Path.of("/proc/" + process.pid() + "/task"))) {
                for (Path thread : tasks) {
                    read(thread);
                }
            }
        }
    }

    private void read(Path thread) throws IOException {
        try {
            String name = Files.readString(thread.resolve("comm"), StandardCharsets.ISO_8859_1);
            if (isCompiler(name) || isCollector(name)) {
                String nanos = Files.readString(thread.resolve("schedstat")).split(" ", 2)[0];
                threads.put(thread, new ThreadTime(name, Long.parseLong(nanos)));
            }
        } catch (IOException e) {
            if (Files.exists(thread)) {
                throw e;
            }
        }
    }

    double compilerMillis() {
        return millis(JvmThreadTimes::isCompiler);
    }

    double collectorMillis() {
        return millis(JvmThreadTimes::isCollector);
    }

    private double millis(Predicate<String> named) {
        return threads.values().stream()
                        .filter(thread -> named.test(thread.name))
                        .mapToLong(ThreadTime::nanos)
                        .sum()
                / 1e6;
    }

    private static boolean isCompiler(String name) {
        return name.startsWith("C1 Compiler") || name.startsWith("C2 Compiler");
    }

    private static boolean isCollector(String name) {
        return name.startsWith("GC Thread") || name.startsWith("G1 ");
    }
}
