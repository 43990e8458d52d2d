package io.trireme.deploy.archive;

import io.trireme.api.io.Durable;
import io.trireme.deploy.backup.NewFile;
import io.trireme.deploy.pki.PrivateFolder;
import io.trireme.store.ratis.files.DataDisk;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;

/** A directory. Its parent is never created: that may be a network disk that is not mounted. */
record DirectoryStorage(Path directory) implements Storage {
    private static final long RESERVE_BYTES = 1L << 30;
    private static final Duration UNFINISHED_AGE = Duration.ofHours(1);

    @Override
    public void list(String after, Visitor visitor) throws IOException {
        for (Path path : paths()) {
            String name = path.getFileName().toString();
            if (name.compareTo(after) > 0
                    && Files.isRegularFile(path)
                    && !visitor.visit(name, path.toFile().length())) {
                return;
            }
        }
    }

    @Override
    public List<String> directories() throws IOException {
        return paths().stream()
                .filter(Files::isDirectory)
                .map(path -> path.getFileName().toString())
                .toList();
    }

    private List<Path> paths() throws IOException {
        if (Files.notExists(directory)) {
            requireParent();
            return List.of();
        }
        try (var paths = Files.list(directory)) {
            return paths.sorted().toList();
        }
    }

    private void requireParent() throws IOException {
        if (!Files.isDirectory(directory.getParent())) {
            throw new IOException("there is no directory " + directory.getParent());
        }
    }

    @Override
    public InputStream read(String name) throws IOException {
        return Files.newInputStream(directory.resolve(name));
    }

    @Override
    public void write(String name, long sizeBytes, Content content) throws IOException {
        requireParent();
        Path unfinished = directory.resolve("unfinished");
        PrivateFolder.make(unfinished);
        deleteAbandoned(unfinished);
        if (DataDisk.space(directory).freeBytes() - sizeBytes < RESERVE_BYTES) {
            throw new IOException(
                    "the disk of " + directory + " is short: the archive must leave 1 GiB free");
        }
        try (var file = NewFile.begin(unfinished.resolve(name));
                var in = content.open()) {
            file.write(in::transferTo);
            Files.move(file.part(), directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        }
        Durable.sync(directory);
    }

    /** Deletes what a killed uploader left. */
    private static void deleteAbandoned(Path unfinished) throws IOException {
        long oldest = System.currentTimeMillis() - UNFINISHED_AGE.toMillis();
        for (Path path : new DirectoryStorage(unfinished).paths()) {
            if (path.toFile().lastModified() < oldest) {
                Files.deleteIfExists(path);
            }
        }
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(directory.resolve(name));
    }

    @Override
    public void close() {}
}
