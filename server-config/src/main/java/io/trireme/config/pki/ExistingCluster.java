package io.trireme.config.pki;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds signs that new CAs in a directory would be a mistake. */
public final class ExistingCluster {
    private ExistingCluster() {}

    /**
     * A file of the cluster that the operator probably means.
     *
     * @param directory as typed; it has no {@code ca.crt}
     * @param elsewhere directories against which a relative path may have been meant
     * @param installed the pki-dir of an installed server
     */
    public static Optional<Path> find(Path directory, List<Path> elsewhere, Path installed)
            throws IOException {
        if (Files.isDirectory(directory)) {
            try (var files =
                    Files.newDirectoryStream(
                            directory, "{*-apiserver.crt,*-raft.crt,admin.crt,sa.key}")) {
                for (Path file : files) {
                    return Optional.of(file.toAbsolutePath());
                }
            }
        }
        if (directory.isAbsolute()) {
            return Optional.empty();
        }
        return Stream.concat(
                        elsewhere.stream().map(base -> base.resolve(directory)),
                        Stream.of(installed))
                .map(candidate -> candidate.resolve("raft-ca.crt").normalize())
                .filter(Files::exists)
                .findFirst();
    }
}
