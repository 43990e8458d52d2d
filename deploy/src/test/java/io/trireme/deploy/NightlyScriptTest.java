package io.trireme.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** {@code .ci/nightly}, with a {@code trireme} whose chaos tests fail. */
final class NightlyScriptTest {
    @TempDir private Path clone;

    @BeforeEach
    void copyScript() throws IOException {
        Path script = Files.createDirectory(clone.resolve(".ci")).resolve("nightly");
        Files.copy(Path.of("..", ".ci", "nightly"), script);
        Path trireme = clone.resolve("trireme");
        Files.writeString(
                trireme,
                """
                #!/bin/sh
                echo "$@"
                case $* in package*) touch "$*" ;; *-Pchaos*) exit 1 ;; esac
                """);
        assertTrue(trireme.toFile().setExecutable(true));
        Files.createSymbolicLink(
                Files.createDirectory(clone.resolve("benchmarks")).resolve("run"), trireme);
    }

    private record Ended(int code, String output) {}

    private Ended run(String... steps) throws IOException, InterruptedException {
        var command =
                new ProcessBuilder("bash", clone.resolve(".ci/nightly").toString())
                        .redirectErrorStream(true);
        command.command().addAll(List.of(steps));
        var process = command.start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Ended(process.waitFor(), output);
    }

    @Test
    void aStepThatFailsIsNamedAndKeepsNoOtherFromRunning() throws Exception {
        var ended = run();
        assertEquals(1, ended.code(), ended::output);
        List<String> summary = Files.readAllLines(clone.resolve("target/nightly/summary.txt"));
        assertEquals(
                List.of(
                        "recordings passed",
                        "scenarios passed",
                        "simulation passed",
                        "fuzz passed",
                        "parsers passed",
                        "apply passed",
                        "controllers passed",
                        "programs passed",
                        "add-ons passed",
                        "operators passed",
                        "chaos FAILED",
                        "overload FAILED",
                        "restarts passed",
                        "image passed",
                        "package passed",
                        "systemd passed",
                        "kubeadm passed",
                        "ceph passed",
                        "arm64 passed",
                        "upgrade passed",
                        "power-cuts passed",
                        "random-faults passed",
                        "life FAILED",
                        "against passed"),
                summary.stream()
                        .skip(1)
                        .map(line -> line.replaceFirst("^(\\S+) +(\\S+) .*", "$1 $2"))
                        .toList());
        String log = Files.readString(clone.resolve("target/nightly/restarts.log"));
        assertTrue(log.startsWith("test -pl chaos-tests -am -Prestarts "), log);
    }

    @Test
    void workflowRunsEveryStep() throws Exception {
        String steps = run("unknown").output().strip().replaceFirst("(?s).*only: ", "");

        assertEquals(
                List.of("step: [" + steps.replace(" ", ", ") + "]"),
                Files.readAllLines(Path.of("../.github/workflows/tests.yaml")).stream()
                        .map(String::strip)
                        .filter(line -> line.startsWith("step:"))
                        .toList());
    }

    @Test
    void stepWithOnlySkippedTestsIsReportedAsSkipped() throws Exception {
        Files.writeString(
                clone.resolve("trireme"), "#!/bin/sh\necho 0 passed, 0 failed, 4 skipped\n");

        var ended = run("scenarios");

        assertEquals(0, ended.code(), ended::output);
        assertTrue(
                ended.output().matches("(?s)scenarios +skipped .*it needs the recordings in .*"),
                ended::output);
    }

    @Test
    void oneStepRunsAlone() throws Exception {
        var ended = run("fuzz");
        assertEquals(0, ended.code(), ended::output);
        assertEquals(1, ended.output().lines().count(), ended::output);
        assertEquals(2, run("fuz").code());
    }
}
