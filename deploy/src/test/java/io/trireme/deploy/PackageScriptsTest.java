package io.trireme.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The .deb's maintainer scripts and the launcher, below a DPKG_ROOT with a space in its name. */
@Timeout(60)
@Tag("linux")
final class PackageScriptsTest {
    private Path root;
    private Path home;

    private record Ended(int code, List<String> lines) {}

    @BeforeEach
    void chooseRoot(@TempDir Path directory) throws IOException {
        root = directory.toRealPath().resolve("a root");
        home = root.resolve("opt/trireme");
    }

    /** Replaces the files as dpkg does. The runtime prints its build and its arguments. */
    private void unpack(String build) throws IOException {
        write("bin/trireme", Files.readString(Path.of("packaging/trireme")));
        write("lib/launch.sh", Files.readString(Path.of("packaging/launch.sh")));
        write("lib/a.jar", build);
        write("runtime/bin/java", "#!/bin/sh\nprintf '%s\\n' " + build + " \"$@\"\nexit 78\n");
    }

    private void write(String name, String text) throws IOException {
        Path file = home.resolve(name);
        Files.createDirectories(file.getParent());
        Files.deleteIfExists(file);
        assertTrue(Files.writeString(file, text).toFile().setExecutable(true));
    }

    private Ended run(String... command) throws IOException, InterruptedException {
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("DPKG_ROOT", root.toString());
        var process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new Ended(process.waitFor(), output.lines().toList());
    }

    private void maintain(String script, String action) throws Exception {
        var ended = run("sh", "packaging/debian/" + script, action);
        assertEquals(0, ended.code(), ended::toString);
    }

    /** Returns the directory from which processes start. */
    private Path install(String build) throws Exception {
        unpack(build);
        maintain("postinst", "configure");
        return home.resolve("builds/current").toRealPath();
    }

    @Test
    void launcherRunsTheConfiguredBuildWithTheArgumentsAndExitCode() throws Exception {
        Path build = install("one");
        unpack("two");

        var ended = run("bash", home + "/bin/trireme", "status", "--", "a  *", "");

        assertEquals(78, ended.code(), ended::toString);
        assertEquals("one", ended.lines().getFirst());
        assertTrue(ended.lines().contains("-Dtrireme.home=" + home), ended::toString);
        assertEquals(
                List.of(build + "/lib/a.jar", Trireme.class.getName(), "status", "--", "a  *", ""),
                ended.lines().subList(ended.lines().indexOf("-cp") + 1, ended.lines().size()));
    }

    private void installWithRealRuntime() throws Exception {
        install("one");
        write(
                "builds/current/runtime/bin/java",
                """
                #!/bin/bash
                options=()
                while [ "$1" != -cp ]; do options+=("$1"); shift; done
                exec '%s/bin/java' "${options[@]}" -cp '%s' "${@:3}"
                """
                        .formatted(
                                System.getProperty("java.home"),
                                System.getProperty("java.class.path")));
    }

    @Test
    void warningsOfTheJvmStayOutOfStandardOutput() throws Exception {
        installWithRealRuntime();
        Path output = root.resolve("output");
        String script = "TRIREME_JAVA_OPTIONS=-Xmn16m bash \"$0\" --version >\"$1\"";

        var ended = run("sh", "-c", script, home + "/bin/trireme", output.toString());

        assertTrue(ended.lines().toString().contains("[warning]"), ended::toString);
        assertFalse(Files.readString(output).contains("[warning]"));
    }

    @Test
    void hintsOfAPackageNameTheCommandOnThePath(@TempDir Path empty) throws Exception {
        installWithRealRuntime();

        var ended = run("bash", home + "/bin/trireme", "logs", "--dir", empty.toString());

        assertEquals(
                "trireme: no cluster in " + empty + "; create one with: trireme up --dir " + empty,
                ended.lines().getLast());
    }

    @Test
    void statusOfANewPackageNamesInitAndJoin(@TempDir Path empty) throws Exception {
        installWithRealRuntime();

        var ended =
                run(
                        "env",
                        "-u",
                        "SUDO_USER",
                        "-u",
                        "KUBECONFIG",
                        "HOME=" + empty,
                        "bash",
                        home + "/bin/trireme",
                        "status");

        assertTrue(
                ended.lines().getLast().contains("trireme init` or `sudo trireme join"),
                ended::toString);
    }

    @Test
    void upgradeKeepsThePreviousBuildAndDeletesUnusedOnes() throws Exception {
        Path first = install("one");
        Path second = install("two");
        maintain("prerm", "upgrade");

        Path third = install("three");

        assertFalse(Files.exists(first));
        assertEquals("two", Files.readString(second.resolve("lib/a.jar")));
        assertEquals("three", Files.readString(third.resolve("lib/a.jar")));
    }

    @Test
    void purgeKeepsDataAndKeys() throws Exception {
        Path store = Files.createDirectories(root.resolve("var/lib/trireme/store"));
        Path pki = Files.createDirectories(root.resolve("etc/trireme/pki"));
        install("one");

        maintain("prerm", "remove");
        maintain("postrm", "remove");
        maintain("postrm", "purge");

        assertFalse(Files.exists(home.resolve("builds")));
        assertTrue(Files.exists(store) && Files.exists(pki));
    }

    @Test
    void removalFromAJoinedMachineSaysWhatStays() throws Exception {
        assertEquals(List.of(), run("sh", "packaging/debian/prerm", "remove").lines());
        Files.createFile(
                Files.createDirectories(root.resolve("etc/trireme")).resolve("install.json"));
        assertTrue(
                run("sh", "packaging/debian/prerm", "remove")
                        .lines()
                        .getLast()
                        .endsWith("trireme leave"));
    }

    @Test
    void removalFailsWhileTheWatchdogGuardsAPod() throws Exception {
        Path guards =
                Files.createDirectories(root.resolve("run/trireme-fence/n1")).resolve("guards");
        Files.writeString(guards, "15 /device\nuid\n");
        assertEquals(1, run("sh", "packaging/debian/prerm", "remove").code());
        maintain("prerm", "upgrade");

        Files.writeString(guards, "15 /device\n");
        maintain("prerm", "remove");
    }

    @Test
    void reinstallationOnAJoinedMachineSaysHowToStartIt() throws Exception {
        install("one");
        Files.createFile(
                Files.createDirectories(root.resolve("etc/trireme")).resolve("install.json"));
        assertEquals(List.of(), run("sh", "packaging/debian/postinst", "configure").lines());
        maintain("prerm", "remove");

        var ended = run("sh", "packaging/debian/postinst", "configure");

        assertTrue(ended.lines().getLast().contains("repeat the 'trireme init'"), ended::toString);
    }

    @Test
    void journalFormatIsChosenOnlyIfTheOutputIsTheJournal() throws Exception {
        install("one");
        String script = "JOURNAL_STREAM=$(stat -Lc %d:%i /proc/$$/fd/$1) bash \"$0\" server";
        String journal = "-Dlogback.configurationFile=logback-journal.xml";
        assertTrue(run("sh", "-c", script, home + "/bin/trireme", "1").lines().contains(journal));
        assertFalse(run("sh", "-c", script, home + "/bin/trireme", "0").lines().contains(journal));
    }

    @Test
    void firstInstallationOverAnotherIsRejected() throws Exception {
        maintain("preinst", "install");
        write("trireme", "");

        assertEquals(1, run("sh", "packaging/debian/preinst", "install").code());
        maintain("preinst", "upgrade");
    }

    @Test
    void dpkgAcceptsTheControlFile() throws Exception {
        Files.writeString(
                Files.createDirectories(root.resolve("DEBIAN")).resolve("control"),
                Files.readString(Path.of("packaging/debian/control")).replaceAll("@[A-Z]+@", "1"));

        var ended =
                run(
                        "sh",
                        "-c",
                        "chmod 755 \"$0/DEBIAN\" && dpkg-deb --build \"$0\"",
                        root.toString());

        assertEquals(0, ended.code(), ended::toString);
    }
}
