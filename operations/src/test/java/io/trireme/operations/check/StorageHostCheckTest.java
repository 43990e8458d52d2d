package io.trireme.operations.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.operations.check.StorageReport.Finding;
import io.trireme.operations.check.StorageReport.Result;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Runs the host's script with a PATH that has only a few tools and the test's own programs. */
final class StorageHostCheckTest {
    @TempDir private Path bin;
    @TempDir private Path root;

    @BeforeEach
    void linkTools() throws IOException {
        for (String tool : List.of("awk", "grep", "readlink")) {
            Files.createSymbolicLink(bin.resolve(tool), Path.of("/usr/bin", tool));
        }
    }

    private void install(String program, String output) throws IOException {
        installScript(program, "echo '" + output + "'");
    }

    private void installScript(String program, String script) throws IOException {
        Path file = Files.writeString(bin.resolve(program), "#!/bin/sh\n" + script + "\n");
        assertTrue(file.toFile().setExecutable(true));
    }

    private Finding find(StorageEngine engine, String check) throws IOException {
        var shell =
                new ProcessBuilder(
                        "/bin/sh",
                        "-c",
                        StorageHostCheck.script(),
                        "test",
                        engine.name(),
                        "uid",
                        root.toString());
        shell.environment().put("PATH", bin.toString());
        try (var output = shell.start().getInputStream()) {
            return StorageHostCheck.parse("a", new String(output.readAllBytes(), UTF_8)).stream()
                    .filter(one -> one.check().equals(check))
                    .findAny()
                    .orElseThrow();
        }
    }

    @Test
    void missingProgramIsNamedWithItsPackage() throws IOException {
        assertEquals(
                Finding.failed(
                        "a", "iscsiadm", "the host lacks iscsiadm", "apt-get install open-iscsi"),
                find(StorageEngine.longhorn, "iscsiadm"));
        install("iscsiadm", "");
        assertEquals(Result.passed, find(StorageEngine.longhorn, "iscsiadm").result());
    }

    @ParameterizedTest
    @CsvSource({
        "sdb  disk 9000000000, passed",
        "sdb  disk 9000000000 ceph_bluestore, passed",
        "sdb  disk 9000000000 xfs, warning",
        "sda2 sda part 1048576, warning",
        "rbd0  disk 9000000000, warning"
    })
    void cephNeedsAnEmptyDiskOrItsOwn(String device, Result expected) throws IOException {
        install("lsblk", "sda  disk 9000000000  \nsda1 sda part 8000000000 ext4 /\n" + device);
        assertEquals(expected, find(StorageEngine.rook, "disk").result());
    }

    @ParameterizedTest
    @CsvSource({
        "findmnt, xfs, file-system, passed",
        "findmnt, zfs, file-system, warning",
        "findmnt, shared, propagation, passed",
        "findmnt, private, propagation, failed"
    })
    void hostSettingDecidesItsCheck(String program, String output, String check, Result expected)
            throws IOException {
        install(program, output);
        assertEquals(expected, find(StorageEngine.longhorn, check).result());
    }

    @ParameterizedTest
    @CsvSource({
        "true, '', '', 0, '', ''",
        "true, '', '', 30s, '', systemd would feed",
        "true, '', '', infinity, /dev/watchdog0, systemd would feed",
        "true, iTCO_wdt, active, 30s, /dev/watchdog, ''",
        "true, iTCO_wdt, inactive, 30s, /dev/watchdog1, systemd would feed",
        "false, iTCO_wdt, inactive, 0, '', the module softdog",
        "false, Software Watchdog, inactive, 0, '', ''",
        "false, Software Watchdog, active, 0, '', the module softdog",
        "false, Software Watchdog, inactive, 30s, '', systemd would feed"
    })
    void watchdogIsASoftdogThatSystemdDoesNotWant(
            boolean loadable,
            String identity,
            String state,
            String systemdTimeout,
            String systemdDevice,
            String warning)
            throws IOException {
        if (loadable) {
            install("modprobe", "");
        }
        if (!identity.isEmpty()) {
            Path device = Files.createDirectories(root.resolve("sys/class/watchdog/watchdog0"));
            Files.writeString(device.resolve("identity"), identity + "\n");
            Files.writeString(device.resolve("state"), state + "\n");
        }
        Files.createDirectories(root.resolve("run/systemd/system"));
        installScript(
                "systemctl",
                "case $3 in *USec) echo %s ;; *) echo %s ;; esac"
                        .formatted(systemdTimeout, systemdDevice));

        Finding finding = find(StorageEngine.rook, "watchdog");

        assertEquals(warning.isEmpty() ? Result.passed : Result.warning, finding.result());
        assertTrue(finding.observed().startsWith(warning), finding.observed());
    }

    @Test
    void outputWithoutAResultIsNoPass() {
        assertThrows(IOException.class, () -> StorageHostCheck.parse("a", "sh: not found\n"));
    }
}
