package io.trireme.protection.archive;

import io.trireme.config.ArchiveUrl;
import io.trireme.config.ConfigException;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.protection.backup.BackupDirectory;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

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

    /**
     * A stretch that can be restored, in the archive at a URL.
     *
     * @param recoveryKeys the ids of all keys that a restore needs; empty if they were not recorded
     */
    public record Stretch(
            String url,
            long firstRevision,
            Instant firstTime,
            long lastRevision,
            Instant lastTime,
            List<String> recoveryKeys) {}

    /** The changes that are missing between two moments that can be restored. */
    public record Gap(long afterRevision, Instant from, long untilRevision, Instant until) {}

    /**
     * Opens the archive at a URL, or the one below it that succeeds all others there.
     *
     * @param notes takes the explanation of that choice
     * @throws ConfigException if there is no such archive
     */
    public static ArchiveSource open(ArchiveUrl url, Consumer<String> notes) throws IOException {
        SortedMap<String, ArchiveUrl> found = find(url);
        if (found.size() == 1) {
            return at(found.firstEntry().getValue());
        }
        var candidates = new ArrayList<Candidate>();
        for (var one : found.entrySet()) {
            try (var source = at(one.getValue())) {
                candidates.add(
                        new Candidate(
                                one.getKey(),
                                source.url,
                                Origin.find(source.storage),
                                source.newestChain()));
            }
        }
        return at(Candidate.choose(url, candidates, notes).url());
    }

    /** How each archive at or below a URL began, by its URL, as far as that is recorded. */
    public static SortedMap<String, String> origins(ArchiveUrl url) throws IOException {
        var origins = new TreeMap<String, String>();
        for (ArchiveUrl below : find(url).values()) {
            try (var storage = Storage.open(below)) {
                Origin.find(storage)
                        .ifPresent(origin -> origins.put(below.toString(), origin.describe()));
            }
        }
        return origins;
    }

    /** What can be restored from the archives at or below a URL. */
    public static List<Stretch> stretches(ArchiveUrl url) throws IOException {
        var stretches = new ArrayList<Stretch>();
        for (ArchiveUrl one : find(url).values()) {
            try (var source = at(one)) {
                stretches.addAll(source.stretches());
            }
        }
        return stretches;
    }

    /** What can be restored from a server's own archive, which may not have begun yet. */
    public static List<Stretch> stretches(BackupDirectory server) throws IOException {
        if (Files.notExists(server.archive())) {
            return List.of();
        }
        try (var source = at(new ArchiveUrl.Directory(server.archive()))) {
            return source.stretches();
        }
    }

    /** What can be restored from this archive, oldest first. */
    public List<Stretch> stretches() throws IOException {
        return new Stretches(url.toString(), catalog(0), sealed).all();
    }

    /** The gaps between this archive's chains, oldest first. */
    public List<Gap> gaps() throws IOException {
        List<Catalog.Chain> chains = catalog(0).chains();
        var gaps = new ArrayList<Gap>();
        for (int i = 1; i < chains.size(); i++) {
            ArchiveFile end = chains.get(i - 1).end();
            ArchiveFile next = chains.get(i).full();
            gaps.add(new Gap(end.last(), end.time(), next.last(), next.time()));
        }
        return gaps;
    }

    /** The archives at or below a URL, by the names of their directories. */
    private static SortedMap<String, ArchiveUrl> find(ArchiveUrl url) throws IOException {
        if (url instanceof ArchiveUrl.Directory(Path path) && !Files.isDirectory(path)) {
            throw new ConfigException("there is no directory " + path);
        }
        var found = new TreeMap<String, ArchiveUrl>();
        try (var source = at(url)) {
            if (source.hasFiles()) {
                found.put("", url);
                return found;
            }
            for (String name : source.storage.directories()) {
                if (name.startsWith("trireme-")) {
                    try (var below = at(url.resolve(name))) {
                        if (below.hasFiles()) {
                            found.put(name, below.url);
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
        return offSite(url, Storage::open);
    }

    static ArchiveSource offSite(ArchiveUrl url, Storage.Opener opener) throws IOException {
        return new ArchiveSource(url, opener.open(url), true);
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

    /** The catalog without the segments before the newest full backup, if there is one. */
    Catalog newestChain() throws IOException {
        return catalog(
                withoutSegments()
                        .findNewest(ArchiveFile.Kind.FULL)
                        .map(ArchiveFile::last)
                        .orElse(0L));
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
    InputStream read(ArchiveFile file, RecoveryKeys keys) throws IOException {
        try {
            return sealed
                    ? SealedFile.unseal(
                            storage.read(file.name() + SealedFile.SUFFIX), file.name(), keys)
                    : storage.read(file.name());
        } catch (NoSuchFileException _) {
            if (file.kind() == ArchiveFile.Kind.OPEN) {
                // A running server has closed the segment, and so renamed it.
                for (ArchiveFile closed : catalog(file.last()).all(ArchiveFile.Kind.CHANGES)) {
                    if (closed.after() == file.after()) {
                        return read(closed, keys);
                    }
                }
            }
            throw new DamagedFileException(file.name(), "is missing");
        }
    }

    /** Reads a small file whole; empty if it is missing, damaged or sealed with another key. */
    Optional<byte[]> findContent(ArchiveFile file, RecoveryKeys keys) throws IOException {
        try (InputStream in = read(file, keys)) {
            return Optional.of(in.readAllBytes());
        } catch (DamagedFileException _) {
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        storage.close();
    }
}
