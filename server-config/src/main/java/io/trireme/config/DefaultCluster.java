package io.trireme.config;

import java.nio.file.Path;
import java.util.Optional;

/** The local cluster of a command without {@code --dir}, as the launcher's properties define it. */
public final class DefaultCluster {
    private DefaultCluster() {}

    /** The checkout or installation. */
    public static Path home() {
        return Path.of(System.getProperty("trireme.home", ".")).toAbsolutePath().normalize();
    }

    /** A package's launcher names a directory, because its installation may be read-only. */
    public static Optional<Path> findPackageDirectory() {
        return Optional.ofNullable(System.getProperty("trireme.dir")).map(Path::of);
    }

    /** The cluster's directory, absolute and normalized. */
    public static Path directory() {
        return findPackageDirectory()
                .orElse(home().resolve(".trireme"))
                .toAbsolutePath()
                .normalize();
    }
}
