package io.trireme.deploy.life.runtime;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** The clock and the disk of a simulated machine. */
public interface Hardware {
    /** The directory that stands for {@code /}. */
    Path root();

    default Duration clockOffset() {
        return Duration.ZERO;
    }

    /** Runs before a file is created or written, and throws if the disk rejects that. */
    default void beforeWrite(Path file) throws IOException {}

    /** Runs in place of an fsync. */
    default void sync(Path file) throws IOException {}

    /** Runs in place of the fsync of a stream, whose file is unknown. */
    default void syncStream() throws IOException {}

    default void moved(Path source, Path target) {}
}
