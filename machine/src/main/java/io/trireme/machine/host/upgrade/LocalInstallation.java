package io.trireme.machine.host.upgrade;

import io.trireme.machine.cluster.LocalCluster;
import io.trireme.machine.install.Service;
import io.trireme.operations.upgrade.PackageFormat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A server or node of a local cluster. All of them share the builds in its directory.
 *
 * @param launcher that of the build which ran before the operation
 */
record LocalInstallation(Path cluster, String machine, Path launcher) implements Installation {
    @Override
    public Builds builds() {
        return new Builds(directory(), "build.", List.of(directory()));
    }

    @Override
    public void requireAccepts(PackageFormat format) {}

    @Override
    public boolean hasPackageManager() {
        return false;
    }

    @Override
    public void requireInstallable(Path file) {}

    /** The old build is recorded too, since the command that restarts the cluster may be any. */
    @Override
    public void select(Service service, Optional<Path> build) throws IOException {
        if (build.isPresent() && !Files.exists(current())) {
            Builds.link(current(), Optional.of(launcher.getParent()));
        }
        Builds.link(directory().resolve(machine), build);
    }

    /** A cluster that was never upgraded follows the build of `up` again. */
    @Override
    public void discard() throws IOException {
        if (Files.isSymbolicLink(current()) && Files.readSymbolicLink(current()).isAbsolute()) {
            Builds.link(current(), Optional.empty());
        }
        builds().deleteUnused();
    }

    @Override
    public void install(Path file, Path build) throws IOException {
        Builds.link(current(), Optional.of(build));
        Builds.link(directory().resolve(machine), Optional.empty());
    }

    private Path current() {
        return directory().resolve(LocalCluster.CURRENT_BUILD);
    }

    private Path directory() {
        return cluster.resolve(LocalCluster.BUILDS);
    }
}
