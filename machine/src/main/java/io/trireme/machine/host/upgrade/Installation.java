package io.trireme.machine.host.upgrade;

import io.trireme.machine.install.Service;
import io.trireme.operations.upgrade.PackageFormat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** The builds of a machine, and the choice among them. Every method can be repeated. */
interface Installation {
    Builds builds();

    /**
     * @throws TaskFailedException if this machine does not take such a package
     */
    void requireAccepts(PackageFormat format) throws IOException;

    /** Whether {@link #install} needs the package, and not only the unpacked build. */
    boolean hasPackageManager();

    /**
     * Changes nothing.
     *
     * @throws TaskFailedException if {@link #install} would fail
     */
    void requireInstallable(Path file) throws IOException, InterruptedException;

    /** Makes a service's next start use a build, or else the installed one. */
    void select(Service service, Optional<Path> build) throws IOException, InterruptedException;

    /** Deletes what a trial has left, once no service runs its build. */
    default void discard() throws IOException {
        builds().deleteUnused();
    }

    /** Makes a build the installed one. It restarts nothing. */
    void install(Path file, Path build) throws IOException, InterruptedException;
}
