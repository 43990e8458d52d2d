package io.trireme.api;

import static org.junit.jupiter.api.Assumptions.abort;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Responses of a real Kubernetes server, in {@code shared/kubernetes-1.36} of a directory above the
 * working directory. They are not in the repository, so a test that reads them needs {@link
 * NeedsRecordings}.
 */
public final class Recordings {
    static final String ABSENT = "no recordings beside the checkout";

    private Recordings() {}

    /** The path of a recorded file. Skips the test only if all recordings are absent. */
    public static Path require(String file) {
        return findDirectory().orElseGet(() -> abort(ABSENT)).resolve(file);
    }

    public static boolean arePresent() {
        return findDirectory().isPresent();
    }

    private static Optional<Path> findDirectory() {
        return Stream.iterate(Path.of("").toAbsolutePath(), Objects::nonNull, Path::getParent)
                .map(parent -> parent.resolve("shared/kubernetes-1.36"))
                .filter(Files::isDirectory)
                .findFirst();
    }
}
