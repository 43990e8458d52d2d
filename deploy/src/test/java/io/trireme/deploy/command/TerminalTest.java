package io.trireme.deploy.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/** The prompt and the progress display on a pseudo-terminal of script(1). */
final class TerminalTest {
    @TempDir Path directory;

    @Command
    static final class Deletion implements Callable<Integer> {
        @Mixin Prompt prompt;
        @Mixin ProgressDisplay display;

        @Override
        public Integer call() throws IOException {
            prompt.confirm("Delete 100% of it?");
            display.step(1, 1, "deleting");
            return 0;
        }

        public static void main(String[] arguments) {
            System.exit(new CommandLine(new Deletion()).execute(arguments));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "$RUN, Yes, true, true, true",
        "$RUN, '', true, false, false",
        "NO_COLOR=1 $RUN -y, n, false, true, false",
        "$RUN 2>log && cat log, y, true, true, false",
        "$RUN </dev/null, n, false, true, false"
    })
    void asksAndColoursOnlyOnATerminal(
            String line, String reply, boolean asks, boolean proceeds, boolean coloured)
            throws Exception {
        String java = "\"$JAVA\" -XX:TieredStopAtLevel=1 '" + Deletion.class.getName() + "'";
        Path screen = directory.resolve("screen");
        var builder = new ProcessBuilder("script", "-qec", line.replace("$RUN", java), "/dev/null");
        var environment = builder.environment();
        environment.remove("NO_COLOR");
        environment.put("TERM", "xterm");
        environment.put("SHELL", "/bin/sh");
        environment.put("JAVA", System.getProperty("java.home") + "/bin/java");
        environment.put("CLASSPATH", System.getProperty("java.class.path"));

        Process process =
                builder.directory(directory.toFile()).redirectOutput(screen.toFile()).start();
        try (var keyboard = process.getOutputStream()) {
            keyboard.write((reply + "\n").getBytes(UTF_8));
            keyboard.flush();
            assertTrue(process.waitFor(2, TimeUnit.MINUTES));
        } finally {
            process.destroy();
        }

        String shown = Files.readString(screen);
        assertEquals(proceeds ? 0 : 1, process.exitValue(), shown);
        assertEquals(asks, shown.contains("Delete 100% of it? [y/N]"), shown);
        assertEquals(proceeds, shown.contains(" deleting"), shown);
        assertEquals(coloured, shown.contains("\033[36m[1/1]"), shown);
    }
}
