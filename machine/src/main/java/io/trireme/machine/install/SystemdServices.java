package io.trireme.machine.install;

import io.trireme.common.io.Durable;
import io.trireme.config.ConfigException;
import io.trireme.config.VirtualIpSettings;
import io.trireme.node.linux.Commands;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Services as systemd units. A tarball's units are copied to /etc; the .deb brings its own. */
final class SystemdServices implements Services {
    static final String RUNNER_PATH = "trireme-operation.path";

    private static final String RUNNER_SERVICE = "trireme-operation.service";
    private static final String USER = "trireme";
    private static final String MARK = "# Installed by `trireme init` or `trireme join`.\n";
    private static final String VIRTUAL_IP_DROP_IN =
            """
            [Service]
            CapabilityBoundingSet=CAP_NET_ADMIN CAP_NET_RAW
            AmbientCapabilities=CAP_NET_ADMIN CAP_NET_RAW
            RestrictAddressFamilies=AF_NETLINK AF_PACKET
            """;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final MachineFiles files;
    private final Path home;
    private final Commands commands;

    /**
     * @param home the unpacked package or the checkout
     */
    SystemdServices(MachineFiles files, Path home, Commands commands) {
        this.files = files;
        this.home = home;
        this.commands = commands;
    }

    @Override
    public void start(Service service) throws IOException, InterruptedException {
        installUnit(service.unit());
        if (service == Service.SERVER) {
            giveFilesToUser();
            allowVirtualIp();
        }
        run("systemctl", "daemon-reload");
        // Do not wait: a joining server becomes ready only after the caller has added its member.
        run("systemctl", "enable", "--now", "--no-block", service.unit());
    }

    @Override
    public void restart(Service service) throws IOException, InterruptedException {
        run("systemctl", "stop", service.unit());
        run("systemctl", "start", "--no-block", service.unit());
    }

    private void installUnit(String unit) throws IOException {
        if (hasUnit(unit)) {
            return;
        }
        // A unit that names the link starts the new build once an upgrade has moved the link.
        Path link = files.root().resolve("opt/trireme");
        boolean linked = Files.exists(link) && Files.exists(home) && Files.isSameFile(link, home);
        // The server's unit hides the first directories, and systemd would interpret other
        // characters.
        if (!home.toString().matches("(?!/(home|root|tmp|var/tmp)(/|$))[\\w./+-]+")) {
            throw new ConfigException(
                    "systemd cannot run Trireme from " + home + "; move it to /opt/trireme");
        }
        if (!Files.exists(needrestartExemption())) {
            writeOwn(needrestartExemption(), readShipped("trireme-needrestart.conf"));
        }
        writeOwn(
                ownUnit(unit),
                readShipped(unit)
                        .replace("/opt/trireme", linked ? "/opt/trireme" : home.toString()));
    }

    private String readShipped(String name) throws IOException {
        Path packaged = home.resolve("share/systemd").resolve(name);
        return Files.readString(
                Files.exists(packaged)
                        ? packaged
                        : home.resolve("deploy/three-nodes").resolve(name));
    }

    private static void writeOwn(Path file, String text) throws IOException {
        Durable.createDirectories(file.getParent());
        MachineFiles.write(file, MARK + text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    }

    private static boolean isOwn(Path file) throws IOException {
        return Files.exists(file) && Files.readString(file).startsWith(MARK);
    }

    private Path needrestartExemption() {
        return files.root().resolve("etc/needrestart/conf.d/trireme.conf");
    }

    /** The server's unit has no capabilities. It gets two if it needs them. */
    private void allowVirtualIp() throws IOException {
        if (Files.readAllLines(files.serverConfig()).stream()
                .anyMatch(line -> line.startsWith(VirtualIpSettings.KEY + ":"))) {
            writeOwn(virtualIpDropIn(), VIRTUAL_IP_DROP_IN);
        }
    }

    private Path virtualIpDropIn() {
        return Path.of(ownUnit(Service.SERVER.unit()) + ".d", "trireme-virtual-ip.conf");
    }

    private void giveFilesToUser() throws IOException, InterruptedException {
        if (!succeeds("id", "--user", USER)) {
            run(
                    "useradd",
                    "--system",
                    "--user-group",
                    "--home-dir",
                    files.serverState().toString(),
                    "--shell",
                    "/usr/sbin/nologin",
                    USER);
        }
        run("chown", "--recursive", USER + ":" + USER, files.pki().toString());
        // Root creates the data directory of a restore.
        if (Files.exists(files.store())) {
            run("chown", "--recursive", USER + ":" + USER, files.store().toString());
        }
        run("chgrp", USER, files.etc().toString(), files.serverConfig().toString());
        Files.setPosixFilePermissions(files.etc(), PosixFilePermissions.fromString("rwxr-x---"));
        Files.setPosixFilePermissions(
                files.serverConfig(), PosixFilePermissions.fromString("rw-r-----"));
    }

    @Override
    public boolean isRunning(Service service) throws InterruptedException {
        var state =
                run("systemctl", "show", "--property=SubState,Job", service.unit())
                        .lines()
                        .toList();
        boolean queued =
                (state.contains("SubState=dead") || state.contains("SubState=failed"))
                        && state.stream().anyMatch(line -> line.matches("Job=\\d+"));
        return queued || state.contains("SubState=start") || state.contains("SubState=running");
    }

    @Override
    public void remove(Service service) throws IOException, InterruptedException {
        if (!hasUnit(service.unit())) {
            return;
        }
        run("systemctl", "disable", "--now", service.unit());
        if (service == Service.SERVER && Files.deleteIfExists(virtualIpDropIn())) {
            MachineFiles.deleteIfEmpty(virtualIpDropIn().getParent());
        }
        deleteOwnUnit(service.unit());
    }

    /** The unit is enabled, but no process runs until the machine has a task. */
    @Override
    public void enableRunner() throws IOException, InterruptedException {
        installUnit(RUNNER_SERVICE);
        installUnit(RUNNER_PATH);
        run("systemctl", "daemon-reload");
        run("systemctl", "enable", RUNNER_PATH);
        // Restart it: a running unit may watch a directory that a mount has covered.
        run("systemctl", "restart", RUNNER_PATH);
    }

    @Override
    public void removeRunner() throws IOException, InterruptedException {
        if (hasUnit(RUNNER_PATH)) {
            run("systemctl", "disable", "--now", RUNNER_PATH);
            deleteOwnUnit(RUNNER_PATH);
        }
        if (hasUnit(RUNNER_SERVICE)) {
            run("systemctl", "stop", RUNNER_SERVICE);
            deleteOwnUnit(RUNNER_SERVICE);
        }
    }

    private void deleteOwnUnit(String unit) throws IOException, InterruptedException {
        if (isOwn(ownUnit(unit))) {
            Files.delete(ownUnit(unit));
            run("systemctl", "daemon-reload");
        }
        if (Stream.of(Service.values()).map(Service::unit).noneMatch(this::hasUnit)
                && isOwn(needrestartExemption())) {
            Files.delete(needrestartExemption());
        }
    }

    @Override
    public String logTail(Service service) throws InterruptedException {
        return run(
                        "journalctl",
                        "--unit",
                        service.unit(),
                        "--lines",
                        "10",
                        "--output",
                        "cat",
                        "--no-pager")
                .strip();
    }

    @Override
    public Optional<String> findExitMessage(Service service) throws InterruptedException {
        var state = run("systemctl", "show", "--property=Result,InvocationID", service.unit());
        var invocation = Pattern.compile("InvocationID=(\\w+)").matcher(state);
        if (!state.contains("Result=exit-code") || !invocation.find()) {
            return Optional.empty();
        }
        // Read only the last run: an earlier one may have failed for another reason.
        return Services.findLastError(
                run(
                        "journalctl",
                        "_SYSTEMD_INVOCATION_ID=" + invocation.group(1),
                        "--lines",
                        "500",
                        "--output",
                        "cat",
                        "--no-pager"));
    }

    @Override
    public String describe() {
        return "systemd runs Trireme. Logs: journalctl -u 'trireme-*'";
    }

    private boolean hasUnit(String unit) {
        return Stream.of("etc", "usr/lib", "lib")
                .anyMatch(base ->
                        Files.exists(
                                files.root()
                                        .resolve(base)
                                        .resolve("systemd/system")
                                        .resolve(unit)));
    }

    private Path ownUnit(String unit) {
        return files.root().resolve("etc/systemd/system").resolve(unit);
    }

    private boolean succeeds(String... command) throws InterruptedException {
        return commands.execute(List.of(command), "", TIMEOUT).exitCode() == 0;
    }

    private String run(String... command) throws InterruptedException {
        return commands.run(List.of(command), "", TIMEOUT);
    }
}
