package io.trireme.chaostests.machines;

import io.trireme.chaos.targets.Preload;
import io.trireme.chaos.targets.PreloadedLibrary;
import io.trireme.common.io.Durable;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Makes each fsync of one process take longer, from any moment to any other: a shared library that
 * gcc makes of {@code fsync_delay.c} stands before the C library's.
 */
public final class FsyncDelay {
    private final Path library;
    private final Path file;

    private FsyncDelay(Path library, Path file) {
        this.library = library;
        this.file = file;
    }

    /** Makes the library in a folder, with no delay so far. */
    public static FsyncDelay make(Path folder) throws IOException {
        Path library = PreloadedLibrary.make(folder, FsyncDelay.class, "fsync_delay.c");
        var delay = new FsyncDelay(library, folder.resolve("millis"));
        delay.set(Duration.ZERO);
        return delay;
    }

    public void set(Duration perFsync) throws IOException {
        Durable.write(file, perFsync.toMillis() + "\n");
    }

    /** Each fsync fails with EIO until a delay is set. */
    public void fail() throws IOException {
        set(Duration.ofMillis(-1));
    }

    /** What a process that is to be slowed down is started with. */
    public Preload preload() {
        return new Preload(library, "TRIREME_TEST_FSYNC_MILLIS", file);
    }
}
