package io.trireme.deploy.command.backup;

import io.trireme.config.ConfigException;
import io.trireme.config.pki.PrivateFolder;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/** A private temporary directory that is deleted when it is closed, or the command is stopped. */
final class ScratchDirectory implements AutoCloseable {
    private final Path path;
    private final PrintWriter err;
    private final Thread onExit =
            Thread.ofPlatform().name("scratch-cleanup").unstarted(this::interrupt);

    private ScratchDirectory(Path path, PrintWriter err) {
        this.path = path;
        this.err = err;
    }

    /**
     * @param parent empty for /var/tmp, since the temporary directory is often in memory
     */
    static ScratchDirectory create(Optional<Path> parent, PrintWriter err) throws IOException {
        if (parent.isPresent() && !Files.isDirectory(parent.get())) {
            throw new ConfigException("there is no directory " + parent.get());
        }
        Path chosen =
                parent.or(() -> Optional.of(Path.of("/var/tmp")).filter(Files::isWritable))
                        .orElseGet(() -> Path.of(System.getProperty("java.io.tmpdir")));
        var scratch =
                new ScratchDirectory(
                        Files.createTempDirectory(chosen.toAbsolutePath(), "trireme-restore-"),
                        err);
        Runtime.getRuntime().addShutdownHook(scratch.onExit);
        return scratch;
    }

    Path path() {
        return path;
    }

    private void interrupt() {
        delete();
        err.println("trireme: interrupted");
        err.flush();
    }

    /** After a signal the command goes on writing, so the directory is renamed first. */
    private void delete() {
        Path renamed = Path.of(path + ".deleting");
        try {
            while (Files.exists(path)) {
                PrivateFolder.delete(Files.move(path, renamed));
            }
        } catch (IOException | UncheckedIOException e) {
            err.println("trireme: cannot delete " + path + "*, which holds keys: " + e);
            err.flush();
        }
    }

    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(onExit);
        } catch (IllegalStateException _) {
            // The hook deletes the files. Wait for the exit, or they would be reported as missing.
            new Semaphore(0).acquireUninterruptibly();
        }
        delete();
    }
}
