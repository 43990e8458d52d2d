package io.trireme.machine.install;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.config.ShellText;
import io.trireme.config.pki.DurableFile;
import io.trireme.config.pki.PrivateFolder;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.machine.cluster.ProcessFile;

import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The files of an installed machine.
 *
 * @param root {@code /}, except in tests
 */
public record MachineFiles(Path root) {
    public static final MachineFiles SYSTEM = new MachineFiles(Path.of("/"));

    public Path serverConfig() {
        return etc().resolve("server.yaml");
    }

    public Path adminKubeconfig() {
        return etc().resolve("admin.kubeconfig");
    }

    public Path recoveryKey() {
        return RecoveryKey.file(pki());
    }

    /** Whether a file is the configuration of a server that {@code init} or {@code join} set up. */
    public boolean isInstalledServer(Path file) throws IOException {
        return Files.exists(installRecord())
                && Files.exists(serverConfig())
                && Files.exists(file)
                && Files.isSameFile(file, serverConfig());
    }

    Path etc() {
        return root.resolve("etc/trireme");
    }

    Path pki() {
        return etc().resolve("pki");
    }

    /** Whether this machine is a node and not a server. */
    public boolean isWorker() {
        return Files.exists(agentEnv()) && Files.notExists(serverConfig());
    }

    Path agentEnv() {
        return etc().resolve("agent.env");
    }

    Path agentToken() {
        return etc().resolve("agent-token");
    }

    Path installRecord() {
        return etc().resolve("install.json");
    }

    Path serverState() {
        return root.resolve("var/lib/trireme");
    }

    Path store() {
        return serverState().resolve("store");
    }

    /** A restore builds the store here. */
    Path unfinishedStore() {
        return serverState().resolve("store.restoring");
    }

    /** Exists from the beginning of a restore until just before its server first starts. */
    Path restoreMark() {
        return etc().resolve("restoring");
    }

    /** The temporary files of an import: a fixed place, so that a later command finds them. */
    public Path importWork() {
        return root.resolve("var/lib/trireme-import");
    }

    Path backups() {
        return serverState().resolve("backups");
    }

    /** The directory of the default audit log. */
    Path audit() {
        return serverState().resolve("audit");
    }

    public Path agentData() {
        return root.resolve("var/lib/trireme-agent");
    }

    /** Used without systemd only. */
    public Path logs() {
        return root.resolve("var/log/trireme");
    }

    Path log(Service service, String extension) {
        return logs().resolve(service.command() + "." + extension);
    }

    ProcessFile pidFile(Service service) {
        return new ProcessFile(root.resolve("run/trireme-" + service.command() + ".pid"));
    }

    /** The directory of the process that runs the machine's tasks. Only root can use it. */
    public Path runnerState() {
        return root.resolve("var/lib/trireme-operation");
    }

    public ProcessFile runnerPidFile() {
        return new ProcessFile(root.resolve("run/trireme-operation.pid"));
    }

    /** A write to this file makes systemd start the runner. The unit creates its directory. */
    public Path trigger(Service service) {
        return root.resolve("run/trireme-" + service.command() + "/run-tasks");
    }

    public boolean isRunnerEnabled() {
        Path wanted = root.resolve("etc/systemd/system/multi-user.target.wants");
        return Files.exists(wanted.resolve(SystemdServices.RUNNER_PATH)) && !isRunnerMasked();
    }

    /** Whether the machine's administrator has ruled operations out. */
    public boolean isRunnerMasked() {
        Path unit = root.resolve("etc/systemd/system").resolve(SystemdServices.RUNNER_PATH);
        return Files.exists(unit) && !Files.isRegularFile(unit);
    }

    /** Whether {@code init} or {@code join} has set the machine up. */
    public boolean isInstalled() {
        return Files.exists(installRecord());
    }

    /** Whether a cloud-init template or the Ansible role, of any release, has set it up. */
    public boolean isFromTemplate() {
        return Files.exists(root.resolve("etc/trireme-setup/options.yaml"));
    }

    /** The test of sd_booted(3). */
    public boolean hasSystemd() {
        return Files.isDirectory(root.resolve("run/systemd/system"));
    }

    /** All state except the backups and the install record. */
    List<Path> state() {
        return List.of(
                store(),
                unfinishedStore(),
                restoreMark(),
                agentData(),
                adminKubeconfig(),
                agentToken(),
                agentEnv(),
                serverConfig(),
                pki());
    }

    /** The {@link #state} without the data of an agent that somebody has started by hand. */
    List<Path> ownState() {
        return state().stream()
                .filter(path -> !path.equals(agentData()) || Files.exists(agentEnv()))
                .toList();
    }

    Path mountTable() {
        return root.resolve("proc/self/mountinfo");
    }

    /** Whether this is a file, or a directory with files. A new file system counts as empty. */
    static boolean hasContent(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            return Files.exists(path);
        }
        try (var files = Files.list(path)) {
            return files.anyMatch(file -> !file.endsWith("lost+found"));
        }
    }

    /** Replaces a file atomically. Only its owner can read a new one. */
    static void write(Path file, String text) throws IOException {
        DurableFile.write(file, text.getBytes(UTF_8), true);
    }

    /** Deletes a file or a tree. A directory that is a mount point or a link is only emptied. */
    static void delete(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            Files.deleteIfExists(path);
            return;
        }
        try (var children = Files.newDirectoryStream(path)) {
            for (Path child : children) {
                PrivateFolder.delete(child);
            }
        }
        deleteIfEmpty(path);
    }

    static void deleteIfEmpty(Path directory) throws IOException {
        if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        try {
            Files.delete(directory);
        } catch (FileSystemException e) {
            if (!(e instanceof DirectoryNotEmptyException)
                    && !String.valueOf(e.getReason()).contains("busy")) {
                throw e;
            }
        }
    }

    /** Says how to replace a link at the server's StateDirectory, which systemd rejects. */
    Optional<String> findLinkProblem() throws IOException {
        Path link = serverState();
        if (!hasSystemd() || !Files.isSymbolicLink(link)) {
            return Optional.empty();
        }
        Path target = link.resolveSibling(Files.readSymbolicLink(link)).normalize();
        String entry =
                "%s %s none bind 0 0".formatted(target.toString().replace(" ", "\\040"), link);
        return Optional.of(
                "%1$s is a symbolic link, with which systemd cannot start the server; replace it with a bind mount: rm %1$s && mkdir %1$s && printf '%%s\\n' %2$s >>/etc/fstab && systemctl daemon-reload && mount %1$s"
                        .formatted(link, ShellText.quoted(entry)));
    }
}
