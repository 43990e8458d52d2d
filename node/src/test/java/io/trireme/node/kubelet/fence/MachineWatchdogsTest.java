package io.trireme.node.kubelet.fence;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.node.linux.Commands;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A machine in a directory. A script stands for its modprobe and systemctl. */
@Tag("linux")
final class MachineWatchdogsTest {
    private static final String SOFTDOG = "Software Watchdog";
    private static final String PROGRAMS =
            """
            cd "$0" || exit
            [ "$1" = modprobe ] || exec cat "run/systemd/system/${4#*=}"
            echo "$*" >>calls
            name=watchdog$(ls sys/class/watchdog | wc -l)
            mkdir "sys/class/watchdog/$name" && : >"dev/$name"
            """;

    @TempDir private Path root;
    private Optional<Watchdog> named = Optional.empty();

    @BeforeEach
    void boot() throws IOException {
        for (String directory : List.of("dev", "sys/class/watchdog", "proc/self/ns")) {
            Files.createDirectories(root.resolve(directory));
        }
        enterPidNamespace(4026531836L);
    }

    @Test
    void nodeThatSharesItsKernelNeitherTakesADeviceNorLoadsAModule() throws IOException {
        addDevice(SOFTDOG, "inactive", 0);
        enterPidNamespace(4026532200L);

        var e = assertThrows(IOException.class, () -> require(PROGRAMS));

        assertTrue(e.getMessage().contains("must not reset its host"), e.getMessage());
        assertFalse(Files.exists(root.resolve("calls")));
    }

    @Test
    void softdogIsLoadedOnceAndNeedsNoAttributes() throws Exception {
        var softdog = new Watchdog(root.resolve("dev/watchdog0"), Duration.ofSeconds(12));

        assertEquals(softdog, require(PROGRAMS));
        assertEquals(softdog, require(PROGRAMS));

        assertEquals(
                List.of("modprobe --first-time softdog nowayout=0 soft_noboot=0 soft_margin=12"),
                Files.readAllLines(root.resolve("calls")));
    }

    @Test
    void idleHardwareIsNotChosenEvenIfAnEarlierAgentChoseIt() throws Exception {
        addDevice("iTCO_wdt", "inactive", 0);
        Files.writeString(
                Files.createDirectories(root.resolve("run/trireme-fence")).resolve(".watchdog"),
                "30 " + root.resolve("dev/watchdog0"));

        assertEquals(root.resolve("dev/watchdog1"), require(PROGRAMS).device());
    }

    @Test
    void softdogThatWasLoadedAtBootIsKeptWhileTheFenceRunsIt() throws Exception {
        addDevice(SOFTDOG, "inactive", 0);
        Watchdog chosen = require(PROGRAMS);
        addDevice(SOFTDOG, "active", 0);

        assertEquals(Duration.ofSeconds(30), chosen.timeout());
        assertEquals(chosen, require(PROGRAMS));
    }

    @ParameterizedTest
    @CsvSource({"active, 0, another program uses", "inactive, 1, cannot be stopped"})
    void unusableSoftdogIsReported(String state, int nowayout, String reason) throws IOException {
        addDevice(SOFTDOG, state, nowayout);

        assertFails(PROGRAMS, reason);
    }

    @Test
    void missingModuleIsReportedWithTheAlternative() {
        assertFails("echo no such module >&2; exit 1", "no such module.*--fence-watchdog");
    }

    @ParameterizedTest
    @CsvSource({"30s, ''", "infinity, /dev/watchdog0", "1min, /dev/watchdog"})
    void softdogIsNotLoadedIfSystemdWaitsForItsDevice(String timeout, String device)
            throws IOException {
        runSystemd(timeout, device);

        assertFails(PROGRAMS, "RuntimeWatchdogSec");
        assertFalse(Files.exists(root.resolve("calls")));
    }

    @Test
    void softdogServesBesideTheDeviceOfSystemd() throws Exception {
        addDevice("iTCO_wdt", "active", 0);
        runSystemd("30s", "/dev/watchdog0");

        assertEquals(root.resolve("dev/watchdog1"), require(PROGRAMS).device());
    }

    @Test
    void chosenDeviceIsGivenUpWhenSystemdBeginsToWantIt() throws Exception {
        runSystemd("0", "");
        Files.createSymbolicLink(root.resolve("dev/alias"), require(PROGRAMS).device());

        runSystemd("30s", "/dev/alias");

        assertFails(PROGRAMS, "RuntimeWatchdogSec");
    }

    @Test
    void namedDeviceServesUnlessSystemdWantsIt() throws Exception {
        named = Optional.of(new Watchdog(root.resolve("dev/watchdog"), Duration.ofSeconds(30)));
        runSystemd("0", "");
        assertEquals(named.get(), require(PROGRAMS));

        runSystemd("30s", "");

        assertFails(PROGRAMS, "RuntimeWatchdogSec");
    }

    @Test
    void systemdThatDoesNotRespondMayWantTheDevice() throws IOException {
        runSystemd("0", "");

        assertFails("echo timed out >&2; exit 1", "RuntimeWatchdogUSec.*timed out");
    }

    private void assertFails(String programs, String pattern) {
        var e = assertThrows(IOException.class, () -> require(programs));
        assertTrue(e.getMessage().matches("(?s).*" + pattern + ".*"), e.getMessage());
    }

    private Watchdog require(String programs) throws IOException, InterruptedException {
        return new MachineWatchdogs(
                        root, named, new Commands(List.of("sh", "-c", programs, root.toString())))
                .require();
    }

    private void runSystemd(String timeout, String device) throws IOException {
        Path properties = Files.createDirectories(root.resolve("run/systemd/system"));
        Files.writeString(properties.resolve("RuntimeWatchdogUSec"), timeout + "\n");
        Files.writeString(properties.resolve("WatchdogDevice"), device + "\n");
    }

    private void enterPidNamespace(long inode) throws IOException {
        Path link = root.resolve("proc/self/ns/pid");
        Files.deleteIfExists(link);
        Files.createSymbolicLink(link, Path.of("pid:[" + inode + "]"));
    }

    private void addDevice(String identity, String state, int nowayout) throws IOException {
        Path attributes = Files.createDirectories(root.resolve("sys/class/watchdog/watchdog0"));
        Files.writeString(attributes.resolve("identity"), identity + "\n");
        Files.writeString(attributes.resolve("state"), state + "\n");
        Files.writeString(attributes.resolve("nowayout"), nowayout + "\n");
        Files.writeString(attributes.resolve("timeout"), "30\n");
        Files.writeString(root.resolve("dev/watchdog0"), "");
    }
}
