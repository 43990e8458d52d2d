package io.trireme.protection.archive;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.trireme.common.io.Durable;
import io.trireme.config.pki.PrivateFolder;
import io.trireme.protection.backup.NewFile;
import io.trireme.store.ratis.files.DataDisk;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** A directory. Its parent is never created: that may be a network disk that is not mounted. */
record DirectoryStorage(Path directory) implements Storage {
    private static final long RESERVE_BYTES = 1L << 30;
    private static final Duration UNFINISHED_AGE = Duration.ofHours(1);

    /** A file with the last segment's name, because a directory can only be listed whole. */
    private static final String LAST_SEGMENT = "last-segment";

    @Override
    public void list(String after, Visitor visitor) throws IOException {
        Queue<String> names = names(name -> name.compareTo(after) > 0);
        for (String name = names.poll(); name != null; name = names.poll()) {
            Path path = directory.resolve(name);
            if (Files.isRegularFile(path) && !visitor.visit(name, path.toFile().length())) {
                return;
            }
        }
    }

    @Override
    public Optional<String> findLaterSegment(String after) throws IOException {
        try {
            return Optional.of(Files.readString(directory.resolve(LAST_SEGMENT), ISO_8859_1))
                    .filter(name -> ArchiveFile.isClosedSegment(name) && name.compareTo(after) > 0);
        } catch (NoSuchFileException _) {
            return Optional.empty();
        }
    }

    @Override
    public List<String> directories() throws IOException {
        return names(name -> Files.isDirectory(directory.resolve(name))).stream().sorted().toList();
    }

    /** A busy week has 400,000 files, whose whole paths would not fit into a command's heap. */
    private Queue<String> names(Predicate<String> wanted) throws IOException {
        if (Files.notExists(directory)) {
            requireParent();
            return new PriorityQueue<>();
        }
        try (var paths = Files.list(directory)) {
            return paths.map(path -> path.getFileName().toString())
                    .filter(wanted)
                    .collect(Collectors.toCollection(PriorityQueue::new));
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
        Path target = directory.resolve(name);
        Durable.createDirectories(target.getParent());
        try (var file = NewFile.begin(unfinished.resolve(target.getFileName()));
                var in = content.open()) {
            file.write(in::transferTo);
            if (ArchiveFile.isClosedSegment(name) && findLaterSegment(name).isEmpty()) {
                Files.writeString(directory.resolve(LAST_SEGMENT), name);
            }
            Durable.replace(file.part(), target);
        }
    }

    /** Deletes what a killed uploader left. */
    private static void deleteAbandoned(Path unfinished) throws IOException {
        long oldest = System.currentTimeMillis() - UNFINISHED_AGE.toMillis();
        for (String name : new DirectoryStorage(unfinished).names(_ -> true)) {
            Path path = unfinished.resolve(name);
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
