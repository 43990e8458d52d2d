package io.trireme.deploy;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/** {@code ./trireme test}, with a script in place of each step's program. */
@Tag("linux")
@Timeout(180)
final class TestScriptTest {
    private static final String SUCCESS = "echo '[INFO] BUILD SUCCESS'\n";
    private static final String PASSING =
            """
            echo '[INFO] --- maven-surefire-plugin:3.6.1:test (default-cli) @ node ---
            [INFO] Tests run: 5, Failures: 0, Errors: 0, Skipped: 1, Time elapsed: 1.5 s -- in a.BTest
            [WARNING] Tests run: 5, Failures: 0, Errors: 0, Skipped: 1'
            """
                    + SUCCESS;

    @TempDir private Path clone;

    @BeforeEach
    void createCheckout() throws IOException {
        for (String script :
                List.of(
                        "trireme",
                        ".ci/nightly",
                        "build/jdk.sh",
                        "build/programs.sh",
                        "build/step",
                        "build/tests.sh",
                        "deploy/packaging/launch.sh")) {
            Files.createDirectories(clone.resolve(script).getParent());
            Files.copy(Path.of("..", script), clone.resolve(script));
        }
        Files.writeString(
                clone.resolve("build/tests.sh"),
                "need_test_programs() { :; }; need_from_conda_forge() { :; }\n",
                StandardOpenOption.APPEND);
        Files.createDirectories(clone.resolve("a/src/test"));
        Files.writeString(
                clone.resolve("pom.xml"),
                "<module>raft-store</module>\n<module>a</module>\n<module>deploy</module>\n");
        program(
                "bin/mvn",
                """
                case $* in
                  --version) echo 'Apache Maven 3.10.3' ;;
                  *' validate') exec maven/format ;;
                  *' verify') exec maven/build ;;
                  *-Dlane=unit-1*) exec maven/unit ;;
                  *-Dlane=unit-2*) exec maven/others "$@" ;;
                  *-Dlane=store*) exec maven/store "$@" ;;
                  *) echo '[INFO] BUILD SUCCESS' ;;
                esac\
                """);
        program("maven/format", SUCCESS);
        program("maven/store", PASSING);
        program("maven/others", PASSING);
        program("maven/unit", PASSING);
        program("build/lint", "");
        program("build/train", "mkdir \"$2\" && cp \"$2/../lib/a.jar\" \"$2/server.aot\"");
        buildMakes("first");
    }

    @Test
    void addsUpTheLanesAndKeepsMavensOutputInFiles() throws Exception {
        String output = run(0, "12 passed, 0 failed, 3 skipped");
        assertContains(output, "node: 5 unit tests");
        assertFalse(output.contains("[INFO]"), output);
        assertContains(read("target/tests/unit-2.log"), "BUILD SUCCESS");
        assertContains(read("target/tests/times.tsv"), "unit-2\tnode\ta.BTest\t1.5\t");
    }

    @Test
    void aFailedTestIsShownWithItsCause() throws Exception {
        program(
                "maven/store",
                """
                echo '[INFO] --- failsafe:3.6.1:integration-test (default-cli) @ deploy ---
                [ERROR] a.BIT.starts -- Time elapsed: 1 s <<< ERROR!
                java.lang.IllegalStateException: no leader
                \tat org.junit.Frame
                \tat io.trireme.Frame
                Caused by: java.io.IOException: disk full
                [ERROR] Tests run: 3, Failures: 1, Errors: 1, Skipped: 0
                [ERROR] Failed to execute goal'\
                """);
        String output = run(1, "9 passed, 2 failed, 2 skipped");
        assertContains(
                output,
                "FAILED in deploy: a.BIT.starts",
                "no leader",
                "io.trireme.Frame",
                "disk full");
        assertFalse(output.contains("org.junit"), output);
    }

    /** After a crashed fork, a lane's Maven exits with 0. */
    @ParameterizedTest
    @CsvSource({
        "maven/build,    1, '0 passed, 1 failed, 0 skipped'",
        "maven/format,   1, '12 passed, 1 failed, 3 skipped'",
        "build/lint,     1, '12 passed, 1 failed, 3 skipped'",
        "build/train,    1, '12 passed, 1 failed, 3 skipped'",
        "maven/store,    0, '8 passed, 1 failed, 2 skipped'"
    })
    void aFailedStepCountsAsAFailure(String step, int code, String lastLine) throws Exception {
        program(step, "echo the cause; exit " + code);
        assertContains(run(1, lastLine), "the cause");
    }

    @Test
    void cachesAreTrainedAgainOnlyForOtherJars() throws Exception {
        String passed = "12 passed, 0 failed, 3 skipped";
        assertContains(run(0, passed), "aot-caches");
        assertFalse(run(0, passed).contains("aot-caches"));
        buildMakes("second");
        run(0, passed);
        assertEquals("second\n", read("deploy/target/dist/aot/server.aot"));
    }

    @Test
    void brieflyTrainedCachesDoNotCountAsBuilt() throws Exception {
        Path built = clone.resolve("deploy/target/dist/.built");
        String passed = "12 passed, 0 failed, 3 skipped";
        run(0, passed);
        run(0, passed);
        assertFalse(Files.exists(built));

        Files.createFile(built);
        run(0, passed);
        assertTrue(Files.exists(built));
    }

    @Test
    void oneModuleRunsWithoutTheRest() throws Exception {
        program("maven/store", "echo \"$@\"\n" + PASSING);

        String output = run(0, "8 passed, 0 failed, 2 skipped", "raft-store");

        assertContains(read("target/tests/store.log"), "-pl raft-store -am");
        assertFalse(output.matches("(?s).*trireme: (unit-2|others|lint|format) .*"), output);
        assertTrue(Files.exists(clone.resolve("raft-store/target/lanes/store")));
        assertFalse(Files.exists(clone.resolve("a/target/lanes/store")));
    }

    @Test
    void unknownModuleIsRejected() throws Exception {
        run(1, "trireme: there is no module store, only: raft-store a deploy", "store");
    }

    @Test
    void electionsWaitForTheOtherLanes() throws Exception {
        program("maven/others", "sleep 1; : >ended\n" + PASSING);
        program("maven/store", "[ -e ended ] || exit 1\n" + PASSING);

        run(0, "12 passed, 0 failed, 3 skipped");
    }

    @Test
    void aSignalEndsTheLanesAfterTheyHaveCleanedUp() throws Exception {
        program(
                "maven/others",
                "exec >/dev/null 2>&1; trap ': >cleaned; exit' TERM; sleep 600 & : >running; wait");
        var process = start("--quick", "a");
        try {
            await().forever().until(() -> Files.exists(clone.resolve("running")));
        } finally {
            process.destroy();
        }
        awaitEnd(process, 143, "0 passed, 1 failed, 0 skipped");
        assertTrue(Files.exists(clone.resolve("cleaned")));
    }

    @Test
    void quickTestsNameWhatTheyLeftOut() throws Exception {
        program(
                "maven/others",
                """
                echo "$@"
                exit 3\
                """);
        Files.writeString(clone.resolve("a/src/test/MountTest.java"), "@Tag(\"root\")");
        Files.writeString(clone.resolve("a/src/test/PlainTest.java"), "");
        assertContains(
                run(1, "0 passed, 1 failed, 0 skipped", "--quick", "a", "-Dgroups=a,b"),
                "-Dgroups=(a|b)&!root&!linux ",
                "need root:\n  MountTest\n");
        assertFalse(Files.exists(clone.resolve("deploy/target/dist")));
    }

    @ParameterizedTest
    @CsvSource({
        "0, 1, 0, passed, 0",
        "0, 1, 1, skipped, 0",
        "0, 0, 0, FAILED, 1",
        "7, 0, 0, skipped, 0"
    })
    void aNightlyStepPassesOnlyIfATestDid(int user, int found, int skipped, String result, int code)
            throws Exception {
        program("bin/id", "echo " + user);
        program(
                "trireme",
                "echo %d passed, 0 failed, %d skipped".formatted(found - skipped, skipped));

        assertEquals(code, startScript(".ci/nightly", "fuzz").waitFor());

        assertEquals(result, read("output").split(" +", 3)[1]);
    }

    private void buildMakes(String jar) throws IOException {
        program(
                "maven/build",
                SUCCESS + "d=deploy/target/dist.new/lib; mkdir -p $d; echo >$d/a.jar " + jar);
    }

    private void program(String name, String script) throws IOException {
        Path file = clone.resolve(name);
        Files.createDirectories(file.getParent());
        assertTrue(
                Files.writeString(file, "#!/bin/sh\n" + script + "\n")
                        .toFile()
                        .setExecutable(true));
    }

    private Process start(String... arguments) throws IOException {
        return startScript("trireme", "test", arguments);
    }

    private Process startScript(String script, String first, String... arguments)
            throws IOException {
        var command = new ProcessBuilder("bash", clone.resolve(script).toString(), first);
        command.command().addAll(List.of(arguments));
        command.environment().compute("PATH", (_, path) -> clone.resolve("bin") + ":" + path);
        return command.redirectErrorStream(true)
                .redirectOutput(clone.resolve("output").toFile())
                .start();
    }

    private String run(int code, String lastLine, String... arguments) throws Exception {
        return awaitEnd(start(arguments), code, lastLine);
    }

    private String awaitEnd(Process process, int code, String lastLine) throws Exception {
        process.waitFor();
        String output = read("output");
        assertEquals(code, process.exitValue(), output);
        assertEquals(lastLine, output.lines().toList().getLast(), output);
        return output;
    }

    private String read(String file) throws IOException {
        return Files.readString(clone.resolve(file));
    }

    private static void assertContains(String text, String... parts) {
        for (String part : parts) {
            assertTrue(text.contains(part), () -> part + " is missing from:\n" + text);
        }
    }
}
