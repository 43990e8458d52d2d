package io.trireme.machine.host.upgrade;

import io.trireme.common.io.Durable;
import io.trireme.machine.install.Service;
import io.trireme.node.linux.Commands;
import io.trireme.operations.TaskFailedException;
import io.trireme.operations.upgrade.MachineFacts;
import io.trireme.operations.upgrade.MachineFacts.Layout;
import io.trireme.operations.upgrade.PackageFormat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The installation in {@code /opt/trireme}. Its launcher starts a service from {@code
 * builds/SERVICE}, if that link exists.
 *
 * @param root {@code /}, except in tests
 */
record SystemInstallation(Path root, Layout layout, Commands commands) implements Installation {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    /** The first line of a unit that overrides the package's. postinst knows it too. */
    private static final String TRIAL_MARK = "# Installed by `trireme upgrade apply`.\n";

    private Path home() {
        return root.resolve("opt/trireme");
    }

    /** A tarball's builds are beside it, since each may become the installation. */
    @Override
    public Builds builds() {
        Path links = home().resolve("builds");
        return hasPackageManager()
                ? new Builds(links, "build.", List.of(links))
                : new Builds(
                        home().getParent(), "trireme-build.", List.of(links, home().getParent()));
    }

    @Override
    public void requireAccepts(PackageFormat format) throws IOException {
        if (Files.exists(root.resolve(MachineFacts.OPT_OUT))) {
            throw new TaskFailedException(
                    "the machine has opted out with /" + MachineFacts.OPT_OUT);
        }
        if (!layout.takes(format)) {
            throw new TaskFailedException(
                    "the machine was not installed from this kind of package");
        }
        if (!Files.isWritable(home()) || !Files.isWritable(builds().directory())) {
            throw new TaskFailedException(home() + " is read-only");
        }
    }

    @Override
    public boolean hasPackageManager() {
        return layout == Layout.DEB || layout == Layout.RPM;
    }

    @Override
    public void requireInstallable(Path file) throws IOException, InterruptedException {
        try {
            requireStandardUnits();
            if (layout == Layout.RPM) {
                run("rpm", "--upgrade", "--oldpackage", "--replacepkgs", "--test", file.toString());
            } else if (layout == Layout.DEB) {
                requireDependencies(file);
            }
        } catch (IOException e) {
            throw new TaskFailedException("the package cannot be installed: " + e.getMessage(), e);
        }
    }

    /** A unit that names a tarball's own directory would start the old build after the upgrade. */
    private void requireStandardUnits() throws IOException, InterruptedException {
        for (Service service : hasSystemd() ? List.of(Service.values()) : List.<Service>of()) {
            String start =
                    run("systemctl", "show", "--value", "--property=ExecStart", service.unit());
            if (!start.isBlank()
                    && !start.contains("/opt/trireme/")
                    && !start.contains("/usr/bin/trireme")) {
                throw new IOException(service.unit() + " does not start /opt/trireme/trireme");
            }
        }
    }

    private boolean hasSystemd() {
        return Files.isDirectory(root.resolve("run/systemd/system"));
    }

    /** dpkg finds a missing dependency only after it has replaced the files. */
    private void requireDependencies(Path file) throws IOException, InterruptedException {
        List<String> others =
                run("apt-get", "--simulate", "--no-install-recommends", "install", file.toString())
                        .lines()
                        .filter(line -> line.matches("(Inst|Remv) (?!trireme ).*"))
                        .map(line -> line.split(" ", 3)[1])
                        .toList();
        if (!others.isEmpty()) {
            throw new IOException("first install, upgrade or remove " + String.join(", ", others));
        }
    }

    @Override
    public void select(Service service, Optional<Path> build)
            throws IOException, InterruptedException {
        Path link = home().resolve("builds").resolve(service.command());
        createPublic(link.getParent());
        // In this order, the link names the build of a unit that has been replaced.
        if (build.isPresent()) {
            selectUnit(service, link, Optional.empty());
            Builds.link(link, build);
        }
        selectUnit(service, link, build);
        Builds.link(link, build);
        reloadUnits();
    }

    /** A build is tried with its own unit. An administrator's unit and drop-ins still apply. */
    private void selectUnit(Service service, Path link, Optional<Path> build) throws IOException {
        String installed = readUnit(home(), service.unit());
        String wanted = build.isPresent() ? readUnit(build.get(), service.unit()) : installed;
        if (hasPackageManager()) {
            Path unit = root.resolve("usr/local/lib/systemd/system").resolve(service.unit());
            if (Files.exists(unit) && !Files.readString(unit).startsWith(TRIAL_MARK)) {
                return;
            }
            if (!wanted.equals(installed)) {
                writeUnit(unit, TRIAL_MARK + wanted);
            } else if (Files.deleteIfExists(unit)) {
                Durable.sync(unit.getParent());
            }
            return;
        }
        List<Path> known = Files.exists(link) ? List.of(home(), link) : List.of(home());
        replaceCopy(service.unit(), known, build.orElse(home()));
    }

    /** Replaces a tarball's unit in /etc, unless it differs from those of the known builds. */
    private void replaceCopy(String name, List<Path> known, Path build) throws IOException {
        Path unit = root.resolve("etc/systemd/system").resolve(name);
        if (!Files.isRegularFile(unit)) {
            return;
        }
        String text = Files.readString(unit);
        for (Path one : known) {
            String old = readUnit(one, name);
            if (text.endsWith(old)) {
                writeUnit(
                        unit,
                        text.substring(0, text.length() - old.length()) + readUnit(build, name));
                return;
            }
        }
    }

    private static String readUnit(Path build, String name) throws IOException {
        return Files.readString(build.resolve("share/systemd").resolve(name));
    }

    private static void writeUnit(Path unit, String text) throws IOException {
        createPublic(unit.getParent());
        Durable.write(unit, text);
        Files.setPosixFilePermissions(unit, PosixFilePermissions.fromString("rw-r--r--"));
    }

    /** The server is not root, so the mode must not depend on the umask. */
    private static void createPublic(Path directory) throws IOException {
        if (Files.notExists(directory)) {
            createPublic(directory.getParent());
            Durable.createDirectories(directory);
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
    }

    private void reloadUnits() throws IOException, InterruptedException {
        if (hasSystemd()) {
            run("systemctl", "daemon-reload");
        }
    }

    @Override
    public void install(Path file, Path build) throws IOException, InterruptedException {
        switch (layout) {
            case DEB -> installDeb(file);
            case RPM -> run("rpm", "--upgrade", "--oldpackage", "--replacepkgs", file.toString());
            case TARBALL -> installTarball(build);
            case LOCAL_CLUSTER, OTHER ->
                    throw new TaskFailedException("the installation has been replaced");
        }
        if (hasPackageManager()) {
            // postinst has removed the links and the units of the trial, and rpm does not sync.
            run("sync", "--file-system", home().toString());
        }
    }

    /**
     * dpkg clears a hold. A file records it, so that a repetition after a crash restores it too.
     */
    private void installDeb(Path file) throws IOException, InterruptedException {
        Path held = file.resolveSibling("package-held");
        if (run("dpkg", "--get-selections", "trireme").strip().endsWith("hold")) {
            Durable.write(held, "");
        }
        try {
            run("dpkg", "--install", file.toString());
        } finally {
            if (Files.exists(held)) {
                run("sh", "-c", "echo trireme hold | dpkg --set-selections");
                Files.delete(held);
            }
        }
    }

    /** The old tree loses its links, so that pointing at it again runs the old build. */
    private void installTarball(Path build) throws IOException, InterruptedException {
        Path old = home().toRealPath();
        for (String unit : List.of("trireme-operation.service", "trireme-operation.path")) {
            replaceCopy(unit, List.of(old), build);
        }
        reloadUnits();
        Builds.link(home(), Optional.of(build));
        for (Service service : Service.values()) {
            Builds.link(old.resolve("builds").resolve(service.command()), Optional.empty());
        }
    }

    private String run(String... command) throws IOException, InterruptedException {
        var result = commands.execute(List.of(command), "", TIMEOUT);
        if (result.exitCode() != 0) {
            throw new IOException(Commands.failure(List.of(command), result).getMessage());
        }
        return result.stdout();
    }
}
