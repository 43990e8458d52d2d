package io.trireme.node.kubelet.fence;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;

final class WatchdogTest {
    @TempDir private Path root;

    private Watchdog inspect(String nowayout, String options, String timeout) throws IOException {
        return inspect("iTCO_wdt", "fpu sse", nowayout, options, timeout);
    }

    private Watchdog inspect(
            String identity, String cpuFlags, String nowayout, String options, String timeout)
            throws IOException {
        Path properties = Files.createDirectories(root.resolve("sys/class/watchdog/watchdog0"));
        Files.writeString(properties.resolve("identity"), identity + "\n");
        Files.writeString(properties.resolve("nowayout"), nowayout + "\n");
        if (!options.isEmpty()) {
            Files.writeString(properties.resolve("options"), options + "\n");
        }
        Files.writeString(properties.resolve("timeout"), timeout + "\n");
        Files.writeString(
                Files.createDirectory(root.resolve("proc")).resolve("cpuinfo"),
                "flags\t\t: " + cpuFlags + "\n");
        return Watchdog.inspect(Files.createFile(root.resolve("watchdog")), root);
    }

    @ParameterizedTest
    @CsvSource({
        "iamt_wdt, fpu, '', only raises an alarm",
        "other, fpu, 0x8580, only raises an alarm",
        "iTCO_wdt, fpu hypervisor sse, 0x8180, may suppress the reset"
    })
    void deviceThatMayNeverResetIsRejected(
            String identity, String cpuFlags, String options, String reason) {
        var e =
                assertThrows(
                        IllegalArgumentException.class,
                        () -> inspect(identity, cpuFlags, "0", options, "30"));

        assertTrue(e.getMessage().contains(reason), e.getMessage());
    }

    @Test
    void virtualMachineMayUseTheWatchdogThatItWasGiven() throws IOException {
        assertEquals(
                Duration.ofSeconds(30),
                inspect("i6300ESB timer", "fpu hypervisor", "0", "", "30").timeout());
    }

    @Test
    void timeoutIsAddedToTheTimeThatTheNodeDeclares() throws IOException {
        var state = new FenceState(inspect("0", "0x8180", "10").timeout());

        assertEquals(Duration.ofSeconds(27), state.prepare(Set.of(), 0).declaration().stopWithin());
    }

    @ParameterizedTest
    @CsvSource({
        "1,0x8180,10,nowayout",
        "0,0x8080,10,no magic close",
        "0,0x8180,1,below 5 s",
        "0,0x8180,x,cannot read"
    })
    void unsafeDeviceIsRejected(String nowayout, String options, String timeout, String reason) {
        var e =
                assertThrows(
                        IllegalArgumentException.class, () -> inspect(nowayout, options, timeout));

        assertTrue(e.getMessage().contains(reason), e.getMessage());
    }

    @Test
    void missingDeviceIsNamed() {
        Path device = root.resolve("none");

        var e = assertThrows(IllegalArgumentException.class, () -> Watchdog.inspect(device, root));

        assertEquals(
                "cannot use the watchdog " + device + ": there is no " + device, e.getMessage());
    }
}
