package io.trireme.machine.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.ConfigException;
import io.trireme.node.linux.Commands;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/** The commands and files of the systemd path. A script stands in for every program. */
final class SystemdServicesTest {
    @TempDir Path root;

    private MachineFiles files;
    private Commands fake;

    @BeforeEach
    void prepare() throws IOException {
        files = new MachineFiles(root);
        Files.createDirectories(files.pki());
        Files.writeString(files.serverConfig(), "");
        // There is no user trireme, and no unit is active.
        fake =
                new Commands(
                        List.of(
                                "sh",
                                "-c",
                                "echo \"$*\" >>\"$0\"; case $* in id*) exit 1 ;; esac",
                                root.resolve("calls").toString()));
    }

    private List<String> takeCalls() throws IOException {
        var calls =
                Files.readString(root.resolve("calls"))
                        .replace(root.toString(), "")
                        .lines()
                        .toList();
        Files.delete(root.resolve("calls"));
        return calls;
    }

    @Test
    void serverGetsCapabilitiesOnlyForAVirtualIp() throws Exception {
        var services = new SystemdServices(files, Path.of("./.."), fake);
        Path dropIns = root.resolve("etc/systemd/system/trireme-server.service.d");
        services.start(Service.SERVER);
        assertFalse(Files.exists(dropIns));

        Files.writeString(files.serverConfig(), "api-virtual-ip: 192.0.2.10\n");
        services.start(Service.SERVER);
        assertTrue(
                Files.readAllLines(dropIns.resolve("trireme-virtual-ip.conf"))
                        .contains("AmbientCapabilities=CAP_NET_ADMIN CAP_NET_RAW"));

        services.remove(Service.SERVER);
        assertFalse(Files.exists(dropIns));
    }

    @Test
    void serverGetsItsUserAndUnitAndLosesTheUnitAgain() throws Exception {
        var services = new SystemdServices(files, Path.of("./.."), fake);
        Path unit = root.resolve("etc/systemd/system/trireme-server.service");

        services.start(Service.SERVER);
        assertEquals(
                List.of(
                        "id --user trireme",
                        "useradd --system --user-group --home-dir /var/lib/trireme --shell /usr/sbin/nologin trireme",
                        "chown --recursive trireme:trireme /etc/trireme/pki",
                        "chgrp trireme /etc/trireme /etc/trireme/server.yaml",
                        "systemctl daemon-reload",
                        "systemctl enable --now --no-block trireme-server.service"),
                takeCalls());
        assertTrue(Files.readString(unit).contains("\nExecStart=./../"), Files.readString(unit));
        assertEquals(
                "rw-r-----",
                PosixFilePermissions.toString(Files.getPosixFilePermissions(files.serverConfig())));

        assertFalse(services.isRunning(Service.SERVER));
        services.remove(Service.SERVER);
        services.remove(Service.SERVER);
        assertEquals(
                List.of(
                        "systemctl show --property=SubState,Job trireme-server.service",
                        "systemctl disable --now trireme-server.service",
                        "systemctl daemon-reload"),
                takeCalls());
        assertFalse(Files.exists(unit));
    }

    @Test
    void tarballIsExemptFromNeedrestartWhileItHasAService() throws Exception {
        var services = new SystemdServices(files, Path.of("./.."), fake);
        Path exemption = root.resolve("etc/needrestart/conf.d/trireme.conf");
        services.start(Service.SERVER);
        services.start(Service.AGENT);

        services.remove(Service.AGENT);
        assertTrue(Files.readString(exemption).contains("override_rc"));

        services.remove(Service.SERVER);
        assertFalse(Files.exists(exemption));
    }

    @Test
    void runnerGetsItsUnitsAndLosesThePathUnitFirst() throws Exception {
        var services = new SystemdServices(files, Path.of("./.."), fake);
        Path units = root.resolve("etc/systemd/system");

        services.enableRunner();
        assertTrue(
                Files.readString(units.resolve("trireme-operation.service"))
                        .contains("exec ./../trireme operation run-tasks"));
        services.removeRunner();
        services.removeRunner();

        assertEquals(
                List.of(
                        "systemctl daemon-reload",
                        "systemctl enable trireme-operation.path",
                        "systemctl restart trireme-operation.path",
                        "systemctl disable --now trireme-operation.path",
                        "systemctl daemon-reload",
                        "systemctl stop trireme-operation.service",
                        "systemctl daemon-reload"),
                takeCalls());
        assertFalse(MachineFiles.hasContent(units));
    }

    @Test
    void unitNamesTheLinkThatAnUpgradeMoves() throws Exception {
        Path home = Path.of("./..");
        Files.createSymbolicLink(
                Files.createDirectory(root.resolve("opt")).resolve("trireme"), home.toRealPath());
        try {
            new SystemdServices(files, home, fake).start(Service.AGENT);
        } finally {
            Files.delete(root.resolve("opt/trireme"));
        }

        String unit = Files.readString(root.resolve("etc/systemd/system/trireme-agent.service"));
        assertTrue(unit.contains("\nExecStart=/opt/trireme/"), unit);
    }

    @Test
    void unitOfTheDebIsOnlyEnabledAndDisabled() throws Exception {
        Path unit =
                Files.createDirectories(root.resolve("lib/systemd/system"))
                        .resolve("trireme-agent.service");
        Files.writeString(unit, "");
        var services = new SystemdServices(files, Path.of("/opt/trireme"), fake);

        services.start(Service.AGENT);
        services.remove(Service.AGENT);

        assertEquals(
                List.of(
                        "systemctl daemon-reload",
                        "systemctl enable --now --no-block trireme-agent.service",
                        "systemctl disable --now trireme-agent.service"),
                takeCalls());
        assertTrue(Files.exists(unit));
        assertFalse(Files.exists(root.resolve("etc/systemd")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/root/trireme",
                "/home/ann/trireme",
                "/tmp/trireme",
                "/opt/my trireme",
                "/opt/100%"
            })
    void directoryThatTheUnitCannotUseIsRejected(String home) {
        var services = new SystemdServices(files, Path.of(home), fake);
        var thrown = assertThrows(ConfigException.class, () -> services.start(Service.SERVER));
        assertEquals(
                "systemd cannot run Trireme from " + home + "; move it to /opt/trireme",
                thrown.getMessage());
    }
}
