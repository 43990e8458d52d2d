package io.trireme.api.fuzz;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.code_intelligence.jazzer.Jazzer;
import com.google.common.primitives.Bytes;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;

/**
 * A run of Jazzer on one suite. An input's first byte selects the target. The run has a JVM of its
 * own, because Jazzer instruments the classes and ends the process. A failing input joins the
 * corpus, so the next run begins with it.
 */
public final class Fuzzer {
    private static final int INPUT_BYTES_MAX = 32 << 10;
    private static final int HANG_SECONDS = 120;
    private static final int FINDINGS_MAX = 50;

    /** Jazzer calls only static methods. */
    private static List<FuzzTarget> current;

    private Fuzzer() {}

    static void run(Class<?> suite, List<FuzzTarget> targets, Path directory, int secondsEach)
            throws IOException, InterruptedException {
        Path results = Path.of("..", "target", "fuzz").toAbsolutePath().normalize();
        Path corpus = Files.createDirectories(results.resolve(suite.getSimpleName()));
        writeSeeds(targets, corpus);
        Path log = Path.of(corpus + ".log");
        var command =
                new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx1g",
                        "-XX:+UseSerialGC",
                        "-XX:-OmitStackTraceInFastThrow",
                        "-XX:+EnableDynamicAgentLoading",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow",
                        "--class-path=" + System.getProperty("java.class.path"),
                        "-Dfuzz.suite=" + suite.getName(),
                        "-Dfuzz.directory=" + directory,
                        Jazzer.class.getName(),
                        "--target_class=" + Fuzzer.class.getName(),
                        "--instrumentation_includes=io.trireme.**",
                        "--custom_hook_includes=io.trireme.**",
                        // These 2,000 hooks for strings and maps slow down instrumentation. Numbers
                        // stay traced.
                        "--disabled_hooks=com.code_intelligence.jazzer.runtime.TraceCmpHooks",
                        "--reproducer_path=" + directory,
                        "-artifact_prefix=" + corpus + "/",
                        "--keep_going=" + FINDINGS_MAX,
                        "-max_total_time=" + secondsEach * targets.size(),
                        "-max_len=" + INPUT_BYTES_MAX,
                        "-timeout=" + HANG_SECONDS,
                        corpus.toString());
        int exitCode =
                runAlone(command.redirectErrorStream(true).redirectOutput(log.toFile()), results);
        String output = Files.readString(log, ISO_8859_1);
        assertEquals(
                List.of(),
                output.lines().filter(line -> line.contains("== Java Exception")).toList(),
                "see " + log);
        assertEquals(0, exitCode, "see " + log);
        // Jazzer would fuzz blindly if it could not read the class files of a new JDK.
        assertTrue(output.contains("Instrumented " + suite.getName()), "no coverage; see " + log);
    }

    private static void writeSeeds(List<FuzzTarget> targets, Path corpus) throws IOException {
        int count = 0;
        for (int i = 0; i < targets.size(); i++) {
            for (byte[] seed : targets.get(i).seeds()) {
                Files.write(
                        corpus.resolve("seed-" + count++),
                        Bytes.concat(new byte[] {(byte) i}, seed));
            }
        }
    }

    /** Modules are tested side by side, but their fuzzers take turns. */
    private static int runAlone(ProcessBuilder command, Path results)
            throws IOException, InterruptedException {
        try (var file =
                        FileChannel.open(
                                results.resolve("lock"),
                                StandardOpenOption.CREATE,
                                StandardOpenOption.WRITE);
                var _ = file.lock()) {
            Process process = command.start();
            try {
                return process.waitFor();
            } finally {
                process.destroyForcibly();
            }
        }
    }

    public static void fuzzerInitialize() throws Exception {
        var constructor =
                Class.forName(System.getProperty("fuzz.suite"))
                        .asSubclass(FuzzSuite.class)
                        .getDeclaredConstructor();
        constructor.setAccessible(true);
        current = constructor.newInstance().targets(Path.of(System.getProperty("fuzz.directory")));
        // Load the parsers' classes before Jazzer's time begins.
        for (FuzzTarget target : current) {
            target.checkSeeds();
        }
    }

    public static void fuzzerTestOneInput(byte[] input) {
        if (input.length > 0) {
            current.get(Math.floorMod(input[0], current.size()))
                    .check(Arrays.copyOfRange(input, 1, input.length));
        }
    }
}
