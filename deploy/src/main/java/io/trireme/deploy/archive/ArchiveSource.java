package io.trireme.deploy.archive;

import io.trireme.deploy.config.ArchiveUrl;
import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.pki.RecoveryKey;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/** One cluster's archive, opened for reading: a server's own directory, or one off site. */
public final class ArchiveSource implements AutoCloseable {
    private final ArchiveUrl url;
    private final Storage storage;
    private final boolean sealed;

    private ArchiveSource(ArchiveUrl url, Storage storage, boolean sealed) {
        this.url = url;
        this.storage = storage;
        this.sealed = sealed;
    }

    /** A stretch that can be restored, in the archive at a URL. */
    public record Stretch(
            String url,
            long firstRevision,
            Instant firstTime,
            long lastRevision,
            Instant lastTime) {}

    /**
     * Opens the archive at a URL, or the only one below it.
     *
     * @throws ConfigException if there is none, or several
     */
    public static ArchiveSource open(ArchiveUrl url) throws IOException {
        List<ArchiveUrl> found = find(url);
        if (found.size() > 1) {
            throw new ConfigException(
                    "%s has the archives of %d clusters or servers; `trireme archive list` shows what each covers. Name one:%s"
                            .formatted(
                                    url,
                                    found.size(),
                                    found.stream()
                                            .map(one -> "\n  " + one)
                                            .collect(Collectors.joining())));
        }
        return at(found.getFirst());
    }

    /** What can be restored from the archives at or below a URL. */
    public static List<Stretch> stretches(ArchiveUrl url) throws IOException {
        var stretches = new ArrayList<Stretch>();
        for (ArchiveUrl one : find(url)) {
            try (var source = at(one)) {
                source.catalog(0)
                        .spans()
                        .forEach(
                                span ->
                                        stretches.add(
                                                new Stretch(
                                                        one.toString(),
                                                        span.first().value(),
                                                        span.firstTime(),
                                                        span.last().value(),
                                                        span.lastTime())));
            }
        }
        return stretches;
    }

    private static List<ArchiveUrl> find(ArchiveUrl url) throws IOException {
        if (url instanceof ArchiveUrl.Directory(Path path) && !Files.isDirectory(path)) {
            throw new ConfigException("there is no directory " + path);
        }
        var found = new ArrayList<ArchiveUrl>();
        try (var source = at(url)) {
            if (source.hasFiles()) {
                return List.of(url);
            }
            for (String name : source.storage.directories()) {
                if (name.startsWith("trireme-")) {
                    try (var below = at(url.resolve(name))) {
                        if (below.hasFiles()) {
                            found.add(below.url);
                        }
                    }
                }
            }
        }
        if (found.isEmpty()) {
            throw new ConfigException("there is no archive in " + url);
        }
        return found;
    }

    static ArchiveSource at(ArchiveUrl url) throws IOException {
        Storage storage = Storage.open(url);
        // A bucket's files count only if they are sealed, since others may be able to write there.
        var sealed = new AtomicBoolean(url instanceof ArchiveUrl.S3);
        if (!sealed.get()) {
            storage.list(
                    "",
                    (name, _) -> {
                        sealed.set(name.endsWith(SealedFile.SUFFIX));
                        return !sealed.get();
                    });
        }
        return new ArchiveSource(url, storage, sealed.get());
    }

    /** The directory of an uploader. */
    static ArchiveSource offSite(ArchiveUrl url) throws IOException {
        return new ArchiveSource(url, Storage.open(url), true);
    }

    private boolean hasFiles() throws IOException {
        return !withoutSegments().files().isEmpty();
    }

    ArchiveUrl url() {
        return url;
    }

    Storage storage() {
        return storage;
    }

    Catalog withoutSegments() throws IOException {
        return catalog(Long.MAX_VALUE);
    }

    /** The catalog without the segments that end before a revision. */
    Catalog catalog(long from) throws IOException {
        var files = new ArrayList<ArchiveFile>();
        storage.list(
                ArchiveFile.beforeSegmentsFrom(from),
                (name, sizeBytes) -> {
                    findFile(name, sizeBytes).ifPresent(files::add);
                    return true;
                });
        return new Catalog(files);
    }

    Optional<ArchiveFile> findFile(String name, long sizeBytes) throws IOException {
        if (sealed) {
            return name.endsWith(SealedFile.SUFFIX)
                    ? ArchiveFile.parse(
                            name.substring(0, name.length() - SealedFile.SUFFIX.length()),
                            sizeBytes)
                    : Optional.empty();
        }
        return ArchiveFile.isOpenSegment(name)
                ? SegmentReader.findWhole(localPath(name))
                : ArchiveFile.parse(name, sizeBytes);
    }

    private Path localPath(String name) {
        return ((ArchiveUrl.Directory) url).path().resolve(name);
    }

    boolean isSealed() {
        return sealed;
    }

    /** Opens a file's content; a sealed one needs the key. */
    InputStream read(ArchiveFile file, Optional<RecoveryKey> key) throws IOException {
        try {
            return sealed
                    ? SealedFile.unseal(
                            storage.read(file.name() + SealedFile.SUFFIX),
                            file.name(),
                            key.orElseThrow())
                    : storage.read(file.name());
        } catch (NoSuchFileException _) {
            if (file.kind() == ArchiveFile.Kind.OPEN) {
                // A running server has closed the segment, and so renamed it.
                for (ArchiveFile closed : catalog(file.last()).all(ArchiveFile.Kind.CHANGES)) {
                    if (closed.after() == file.after()) {
                        return read(closed, key);
                    }
                }
            }
            throw new DamagedFileException(file.name(), "is missing");
        }
    }

    @Override
    public void close() {
        storage.close();
    }
}
