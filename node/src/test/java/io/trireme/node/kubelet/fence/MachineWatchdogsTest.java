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

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A machine in a directory. Its modprobe is a script that records the call and creates files. */
@Tag("linux")
final class MachineWatchdogsTest {
    private static final String MODPROBE =
            "cd \"$0\" && echo \"$*\" >>calls && mkdir sys/class/watchdog/watchdog1 && : >dev/watchdog1";

    @TempDir private Path root;

    @BeforeEach
    void boot() throws IOException {
        for (String directory : List.of("dev", "sys/class/watchdog", "proc/self/ns")) {
            Files.createDirectories(root.resolve(directory));
        }
        enterPidNamespace(4026531836L);
    }

    @Test
    void nodeThatSharesItsKernelNeitherTakesADeviceNorLoadsAModule() throws IOException {
        addDevice("inactive", 0);
        enterPidNamespace(4026532200L);

        var e = assertThrows(IOException.class, () -> require(MODPROBE));

        assertTrue(e.getMessage().contains("must not reset its host"), e.getMessage());
        assertFalse(Files.exists(root.resolve("calls")));
    }

    @Test
    void softdogIsLoadedOnceAndNeedsNoAttributes() throws Exception {
        var softdog = new Watchdog(root.resolve("dev/watchdog1"), Duration.ofSeconds(12));

        assertEquals(softdog, require(MODPROBE));
        assertEquals(softdog, require(MODPROBE));

        assertEquals(
                List.of("modprobe --first-time softdog nowayout=0 soft_noboot=0 soft_margin=12"),
                Files.readAllLines(root.resolve("calls")));
    }

    @Test
    void idleDeviceIsChosenAndKeptWhileTheFenceRunsIt() throws Exception {
        addDevice("inactive", 0);
        Watchdog chosen = require(MODPROBE);
        addDevice("active", 0);

        assertEquals(Duration.ofSeconds(30), chosen.timeout());
        assertEquals(chosen, require(MODPROBE));
    }

    @Test
    void deviceOfAnotherProgramIsLeftAlone() throws Exception {
        addDevice("active", 0);

        assertEquals(root.resolve("dev/watchdog1"), require(MODPROBE).device());
    }

    @Test
    void failureNamesEveryCause() throws IOException {
        addDevice("inactive", 1);

        var e = assertThrows(IOException.class, () -> require("echo no such module >&2; exit 1"));

        assertTrue(
                e.getMessage()
                        .matches("(?s).*cannot be stopped.*cannot load softdog.*no such module.*"),
                e.getMessage());
    }

    private Watchdog require(String modprobe) throws IOException, InterruptedException {
        return new MachineWatchdogs(
                        root, new Commands(List.of("sh", "-c", modprobe, root.toString())))
                .require();
    }

    private void enterPidNamespace(long inode) throws IOException {
        Path link = root.resolve("proc/self/ns/pid");
        Files.deleteIfExists(link);
        Files.createSymbolicLink(link, Path.of("pid:[" + inode + "]"));
    }

    private void addDevice(String state, int nowayout) throws IOException {
        Path attributes = Files.createDirectories(root.resolve("sys/class/watchdog/watchdog0"));
        Files.writeString(attributes.resolve("state"), state + "\n");
        Files.writeString(attributes.resolve("nowayout"), nowayout + "\n");
        Files.writeString(attributes.resolve("timeout"), "30\n");
        Files.writeString(root.resolve("dev/watchdog0"), "");
    }
}
