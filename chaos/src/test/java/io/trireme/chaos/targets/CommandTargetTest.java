package io.trireme.chaos.targets;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.chaos.history.Endpoints;
import io.trireme.chaos.targets.TargetFile.Machine;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import javax.net.ssl.SSLContext;

@Tag("linux")
final class CommandTargetTest {
    @TempDir private Path directory;

    private CommandTarget target(String name, Action action, String script, int timeoutSeconds)
            throws Exception {
        var machine = new Machine(name, "host", Optional.empty(), "node", Map.of(action, script));
        var file =
                new TargetFile(
                        directory.resolve("target.yaml"),
                        directory.resolve("kubeconfig"),
                        Optional.empty(),
                        Optional.empty(),
                        Duration.ofSeconds(timeoutSeconds),
                        List.of(machine));
        var address = URI.create("https://127.0.0.1:1");
        var servers = new TreeMap<>(Map.of(name, address));
        return new CommandTarget(file, new Endpoints(address, servers, SSLContext.getDefault()));
    }

    private String written(String file) throws IOException {
        return Files.readString(directory.resolve(file)).strip();
    }

    @Test
    void namesReachACommandAsText() throws Exception {
        String name = "a b'; touch parsed; $(touch parsed) \"";
        String script =
                "echo \"$TRIREME_CHAOS_SERVER,$TRIREME_CHAOS_HOST,$TRIREME_CHAOS_NODE\" >names";

        target(name, Action.KILL, script, 60).perform(Action.KILL, name);

        assertEquals(name + ",host,node", written("names"));
        assertFalse(Files.exists(directory.resolve("parsed")));
    }

    @Test
    void failingLineFailsTheCommandWithItsOutput() throws Exception {
        var target = target("a", Action.KILL, "echo no route >&2\n(exit 7)\ntrue", 60);

        var failure = assertThrows(NotRunException.class, () -> target.perform(Action.KILL, "a"));

        assertEquals("the command kill for a exited with 7: no route", failure.getMessage());
    }

    @Test
    void commandThatHangsIsKilledWithItsChildren() throws Exception {
        var target = target("a", Action.KILL, "sleep 600 & echo $! >child; wait", 2);

        var failure = assertThrows(NotRunException.class, () -> target.perform(Action.KILL, "a"));

        assertEquals("the command kill for a timed out after 2 s", failure.getMessage());
        Files.createDirectory(directory.resolve("run"));
        Files.move(directory.resolve("child"), directory.resolve("run/child.pid"));
        await().until(() -> new LocalProcesses(directory).find("child").isEmpty());
    }

    @Test
    void interruptWaitsForTheCommandAndStaysPending() throws Exception {
        var target = target("a", Action.HEAL, "echo healed >result", 60);

        Thread.currentThread().interrupt();
        target.perform(Action.HEAL, "a");

        assertTrue(Thread.interrupted());
        assertEquals("healed", written("result"));
    }

    @Test
    void backupCommandMustWriteItsFile() throws Exception {
        Path file = directory.resolve("a backup");
        var idle = target("a", Action.BACKUP, "true", 60);
        assertThrows(NotRunException.class, () -> idle.backUp("a", file));

        target("a", Action.BACKUP, "echo data >\"$TRIREME_CHAOS_FILE\"", 60).backUp("a", file);

        assertEquals("data", written("a backup"));
    }

    @Test
    void missingCommandIsNamed() throws Exception {
        var target = target("a", Action.START, "true", 60);

        assertEquals(Optional.empty(), target.needs(Action.START));
        assertEquals(
                Optional.of("the command replace-member for a in the target file"),
                target.needs(Action.REPLACE_MEMBER));
    }
}
