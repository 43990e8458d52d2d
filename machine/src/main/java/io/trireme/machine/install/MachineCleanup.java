package io.trireme.machine.install;

import io.trireme.config.SettingsCopy;
import io.trireme.node.agent.AgentConfig;
import io.trireme.node.agent.NodeMachine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The removal of what {@code init} or {@code join} has set up on a machine. It can be repeated. */
record MachineCleanup(MachineFiles files, Services services, Consumer<String> progress) {
    /**
     * Stops the services, and removes pods, network rules and all state but the backups.
     *
     * @param force whether to go on if the container runtime cannot remove the pods
     * @param kept where the store and the keys stay, if they may be the last copy
     */
    void run(Optional<AgentConfig> agent, boolean force, Optional<KeptState> kept)
            throws IOException, InterruptedException {
        services.removeRunner();
        services.remove(Service.AGENT);
        services.remove(Service.SERVER);
        if (agent.isPresent()) {
            cleanNode(new NodeMachine(agent.get()), force);
        }
        List<Path> state = files.ownState();
        for (Path path : state) {
            requireNoMountsBelow(path);
        }
        if (kept.isPresent()) {
            kept.get().keep();
        }
        for (Path path : state) {
            MachineFiles.delete(path);
        }
        Files.deleteIfExists(SettingsCopy.trialLink(files.serverConfig()));
        MachineFiles.delete(files.runnerState());
        MachineFiles.delete(files.serverState().resolve("packages"));
        // A server of release 0.4.0 leaves this empty file.
        Files.deleteIfExists(files.serverState().resolve("run-tasks"));
        deleteLogs();
        MachineFiles.delete(files.importWork());
        Files.delete(files.installRecord());
        MachineFiles.deleteIfEmpty(files.etc());
        MachineFiles.deleteIfEmpty(files.serverState());
    }

    private void cleanNode(NodeMachine node, boolean force)
            throws IOException, InterruptedException {
        try {
            node.removePods();
        } catch (IOException e) {
            if (!force) {
                throw new IOException(
                        e.getMessage() + "; start it, or run `trireme leave --force`", e);
            }
            progress.accept("warning: containers may still be running: " + e.getMessage());
        }
        node.unmountVolumes();
        node.removeNetwork();
        try {
            node.removeCgroups();
        } catch (IOException e) {
            progress.accept("warning: the pods' cgroups stay until a reboot: " + e.getMessage());
        }
    }

    /** A recursive deletion would empty the mounted file system. */
    private void requireNoMountsBelow(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            return;
        }
        var mounts =
                NodeMachine.mountsBelow(path.toRealPath(), Files.readAllLines(files.mountTable()));
        if (!mounts.isEmpty()) {
            throw new IOException(
                    "cannot delete %s, because %s is mounted; unmount it, and run `trireme leave --force`"
                            .formatted(path, mounts.getFirst()));
        }
    }

    private void deleteLogs() throws IOException {
        requireNoMountsBelow(files.audit());
        MachineFiles.delete(files.audit());
        if (Files.isDirectory(files.logs())) {
            try (var logs =
                    Files.newDirectoryStream(
                            files.logs(), "{server,agent,operation}.{out,log,log.[0-9]}")) {
                for (Path log : logs) {
                    Files.delete(log);
                }
            }
            MachineFiles.deleteIfEmpty(files.logs());
        }
    }
}
