package io.trireme.chaos.targets;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A private temporary directory for a local cluster. The cleanup stops and deletes both. */
public final class ScratchCluster {
    private final Launcher launcher;
    private final Path root;
    private final LocalDisks disks;

    private ScratchCluster(Launcher launcher, Path root) {
        this.launcher = launcher;
        this.root = root;
        this.disks = new LocalDisks(directory());
    }

    public static ScratchCluster create(Launcher launcher, Cleanup cleanup) throws IOException {
        var scratch = new ScratchCluster(launcher, Files.createTempDirectory("trireme-chaos-"));
        cleanup.add("delete the cluster in " + scratch.directory(), scratch::delete);
        return scratch;
    }

    /** A path beside the cluster's directory, which is deleted with it. */
    public Path file(String name) {
        return root.resolve(name);
    }

    public Path directory() {
        return root.resolve("cluster");
    }

    /** Runs a command of the launcher on this cluster. */
    public Command.Exit trireme(String command, String... options) {
        return launcher.run(directory(), command, options);
    }

    /** Starts the cluster and waits until it is ready. */
    public Command.Exit up(String... options) {
        var all = new ArrayList<>(List.of(options));
        all.add(Launcher.WAIT);
        return trireme("up", all.toArray(String[]::new));
    }

    /** The cluster as a target, once it is up. */
    public LocalTarget target() throws IOException {
        return LocalTarget.open(launcher, directory(), Optional.of(disks));
    }

    private void delete() throws IOException {
        disks.unmount();
        if (Files.exists(directory().resolve(LocalTarget.LAYOUT))) {
            trireme("down", "--delete").requireSuccess();
        }
        Directories.delete(root);
    }

    LocalDisks disks() {
        return disks;
    }
}
