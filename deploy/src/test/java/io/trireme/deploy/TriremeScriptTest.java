package io.trireme.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.deploy.manual.Overview;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/** The trireme script in a fresh clone, where nothing is built and nothing may be unasked. */
@Timeout(60)
final class TriremeScriptTest {
    @TempDir private Path clone;

    @BeforeEach
    void copyScript() throws IOException {
        // Maven runs the tests in the module's folder.
        for (String script :
                List.of(
                        "trireme",
                        "build/jdk.sh",
                        "build/programs.sh",
                        "build/train",
                        "build/tests.sh",
                        "deploy/packaging/launch.sh",
                        "deploy/src/main/resources/io/trireme/deploy/manual/help.txt")) {
            Files.createDirectories(clone.resolve(script).getParent());
            Files.copy(Path.of("..", script), clone.resolve(script));
        }
    }

    private record Ended(int code, String output) {}

    private Ended run(String... arguments) throws IOException, InterruptedException {
        var command = new ProcessBuilder("bash", clone.resolve("trireme").toString());
        command.command().addAll(List.of(arguments));
        command.environment().remove("TRIREME_NO_BUILD");
        command.environment().compute("PATH", (_, path) -> clone.resolve("bin") + ":" + path);
        var process = command.redirectErrorStream(true).start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Ended(process.waitFor(), output);
    }

    @Test
    void helpIsThereBeforeAnythingIsBuilt() throws Exception {
        for (String[] help : new String[][] {{}, {"help"}, {"--help"}, {"-h"}, {"up", "--help"}}) {
            var ended = run(help);
            assertEquals(0, ended.code(), ended::output);
            assertEquals(Overview.text(), ended.output());
        }
        assertFalse(Files.exists(clone.resolve("target")));
    }

    /**
     * A Maven that makes one jar, if the one that is there is still there, and ends with a code.
     */
    private void fakeMaven(int code) throws IOException {
        Path maven = Files.createDirectory(clone.resolve("bin")).resolve("mvn");
        Files.writeString(
                maven,
                """
                #!/bin/sh
                [ "$1" != --version ] || exec echo 'Apache Maven 3.10.3'
                for argument; do case $argument in -Ddist=*) dist=${argument#-Ddist=} ;; esac; done
                [ -e '%s' ] && mkdir -p "$dist/lib" && : >"$dist/lib/new.jar" && exit %d
                """
                        .formatted(builtBefore(), code));
        assertTrue(maven.toFile().setExecutable(true));
        Files.createDirectories(builtBefore().getParent());
        Files.createFile(builtBefore());
    }

    private Path builtBefore() {
        return clone.resolve("deploy/target/dist/lib/old.jar");
    }

    @Test
    void aBuildThatFailsLeavesWhatWasBuilt() throws Exception {
        fakeMaven(1);
        var ended = run("build");
        assertEquals(1, ended.code(), ended::output);
        assertTrue(ended.output().contains("the build failed"), ended::output);
        assertTrue(Files.exists(builtBefore()));
    }

    @Test
    void aBuildTakesThePlaceOfTheOldOneWhenItIsWhole() throws Exception {
        fakeMaven(0);
        var ended = run("build");
        assertEquals(0, ended.code(), ended::output);
        assertFalse(Files.exists(builtBefore()));
        assertTrue(Files.exists(builtBefore().resolveSibling("new.jar")));
        try (var left = Files.list(clone.resolve("deploy/target"))) {
            assertEquals(List.of("dist"), left.map(file -> file.getFileName().toString()).toList());
        }
    }

    @Test
    void aUserWithoutAJdkGetsOneThroughSudo() throws Exception {
        fakeMaven(1);
        Path installed = clone.resolve("installed");
        program("id", "echo 1000");
        program("sudo", "exec \"$@\"");
        program("apt-get", "[ $1 != install ] || echo \"$@\" >'%s'".formatted(installed));
        Files.writeString(
                clone.resolve("build/jdk.sh"),
                "is_jdk25() { [ -e '%s' ]; }\n".formatted(installed),
                StandardOpenOption.APPEND);

        String output = run("up").output();

        assertTrue(Files.readString(installed).endsWith(" openjdk-25-jdk-headless\n"), output);
        assertTrue(Files.readString(installed).contains(" -o DPkg::Lock::Timeout="), output);
        assertTrue(output.contains("trireme: running: sudo apt-get update"), output);
        assertTrue(output.contains("trireme: building"), output);
    }

    @Test
    void anOlderMavenIsReplacedByTheDownloadedOne() throws Exception {
        fakeMaven(0);
        Path tools = Files.createDirectories(clone.resolve("target/tools/apache-maven-3.10.3/bin"));
        Files.move(clone.resolve("bin/mvn"), tools.resolve("mvn"));
        program("mvn", "echo 'Apache Maven 3.9.11'");

        var ended = run("build");

        assertEquals(0, ended.code(), ended::output);
        assertTrue(Files.exists(builtBefore().resolveSibling("new.jar")));
    }

    private void program(String name, String script) throws IOException {
        Path file = Files.writeString(clone.resolve("bin/" + name), "#!/bin/sh\n" + script + "\n");
        assertTrue(file.toFile().setExecutable(true));
    }

    @Test
    void commandsThatNeedABuildSaySoAndDoNotBuild() throws Exception {
        for (String command : List.of("status", "down", "logs", "server", "pki")) {
            var ended = run(command);
            assertEquals(1, ended.code(), ended::output);
            assertEquals("trireme: nothing is built yet; run: ./trireme build\n", ended.output());
        }
        assertFalse(Files.exists(clone.resolve("target")));
    }
}
