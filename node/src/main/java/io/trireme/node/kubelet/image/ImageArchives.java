package io.trireme.node.kubelet.image;

import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.task.Deadline;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * The import of a directory's image archives. It keeps no record on disk, so each start of the
 * agent imports all of them. One thread calls {@link #sync}.
 */
public final class ImageArchives {
    private static final Logger log = LoggerFactory.getLogger(ImageArchives.class);
    private static final Duration POLL_PERIOD = Duration.ofSeconds(2);
    private static final Duration RECHECK_PERIOD = Duration.ofMinutes(1);
    private static final int FILES_MAX = 1000;

    /** The attributes by which a change of a file is noticed. */
    private record Version(long size, FileTime modified, String fileKey) {}

    /**
     * @param failure empty if the import worked
     * @param recheck when to look for missing images, or to repeat an import that containerd failed
     */
    private record Attempt(Version version, String failure, Optional<Deadline> recheck) {}

    private final Path directory;
    private final ContainerRuntime runtime;
    private final Ctr ctr;
    private final PullRecords records;
    private final NodeEvents events;
    private final Runnable onImport;
    private final Map<Path, Attempt> attempts = new TreeMap<>();

    /**
     * From each file's last complete version, so a file that is being replaced keeps its images.
     */
    private final Map<Path, List<ArchiveFile.Image>> images = new ConcurrentHashMap<>();

    private Optional<Map<Path, Version>> lastListing = Optional.empty();
    private volatile boolean synced;

    public ImageArchives(
            Path directory,
            ContainerRuntime runtime,
            PullRecords records,
            NodeEvents events,
            Runnable onImport) {
        this.directory = directory;
        this.runtime = runtime;
        this.ctr = new Ctr(runtime);
        this.records = records;
        this.events = events;
        this.onImport = onImport;
    }

    /** The images that garbage collection must keep. */
    public Set<String> names() {
        return images.values().stream()
                .flatMap(List::stream)
                .map(image -> image.reference().canonical())
                .collect(Collectors.toSet());
    }

    /** Whether {@link #names} is complete. */
    public boolean hasSynced() {
        return synced;
    }

    /** Imports what is new or changed, and returns the time until the next call. */
    public Duration sync() throws IOException, InterruptedException {
        try {
            SortedMap<Path, Version> files = list();
            attempts.keySet().retainAll(files.keySet());
            images.keySet().retainAll(files.keySet());
            Map<Path, Version> before = lastListing.orElse(files);
            for (var file : files.entrySet()) {
                // A file that has changed since the last poll is still being written.
                if (file.getValue().equals(before.get(file.getKey()))
                        && isDue(file.getKey(), file.getValue())) {
                    load(file.getKey(), file.getValue());
                }
            }
            lastListing = Optional.of(files);
            synced = true;
            return POLL_PERIOD;
        } catch (IOException e) {
            // An unreadable directory must not stop garbage collection for good.
            synced = true;
            throw e;
        }
    }

    private SortedMap<Path, Version> list() throws IOException {
        var files = new TreeMap<Path, Version>();
        try (var entries = Files.newDirectoryStream(directory, "[!.]*")) {
            for (Path file : entries) {
                if (files.size() == FILES_MAX) {
                    throw new IOException(directory + " has more than " + FILES_MAX + " files");
                }
                findVersion(file).ifPresent(version -> files.put(file, version));
            }
        } catch (NoSuchFileException _) {
            // The operator creates the directory with the first archive.
        }
        return files;
    }

    private static Optional<Version> findVersion(Path file) throws IOException {
        try {
            return Optional.of(Files.readAttributes(file, BasicFileAttributes.class))
                    .filter(BasicFileAttributes::isRegularFile)
                    .map(found ->
                            new Version(
                                    found.size(),
                                    found.lastModifiedTime(),
                                    Objects.toString(found.fileKey())));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        }
    }

    private boolean isDue(Path file, Version version) throws InterruptedException {
        Attempt last = attempts.get(file);
        if (last == null || !last.version().equals(version)) {
            return true;
        }
        if (last.recheck().filter(Deadline::passed).isEmpty()) {
            return false;
        }
        if (!last.failure().isEmpty()) {
            return true;
        }
        for (var image : images.get(file)) {
            if (runtime.findImage(image.reference().canonical()).isEmpty()) {
                return true;
            }
        }
        attempts.put(file, new Attempt(version, "", Optional.of(Deadline.in(RECHECK_PERIOD))));
        return false;
    }

    private void load(Path file, Version version) throws InterruptedException {
        // A runtime that is down is no fault of the file, so this ends the whole pass.
        var _ = runtime.version();
        var archive = new ArchiveFile(file);
        boolean complete = false;
        String failure = "";
        try {
            List<ArchiveFile.Image> named = archive.images();
            complete = true;
            images.put(file, named);
            importAll(archive, named);
        } catch (IOException e) {
            failure = Objects.requireNonNullElse(e.getMessage(), e.toString());
        }
        var recheck =
                complete ? Optional.of(Deadline.in(RECHECK_PERIOD)) : Optional.<Deadline>empty();
        Attempt last = attempts.put(file, new Attempt(version, failure, recheck));
        if (failure.isEmpty()) {
            List<String> names =
                    images.get(file).stream().map(image -> image.reference().canonical()).toList();
            log.atInfo()
                    .addKeyValue("file", file)
                    .addKeyValue("images", names)
                    .log("imported an image archive");
            events.inform(
                    "ImageArchiveImported",
                    "Imported from " + file + ": " + String.join(", ", names));
            onImport.run();
        } else if (last == null || !last.failure().equals(failure)) {
            log.atWarn()
                    .addKeyValue("file", file)
                    .addKeyValue("reason", failure)
                    .log("cannot import an image archive");
            events.warn("ImageArchiveFailed", "Cannot import " + file + ": " + failure);
        }
    }

    private void importAll(ArchiveFile archive, List<ArchiveFile.Image> named)
            throws IOException, InterruptedException {
        ctr.importArchive(out -> {
            try (var in = archive.open()) {
                in.transferTo(out);
            }
        });
        for (var image : named) {
            for (String alias : image.aliases()) {
                ctr.tag(image.imported(), alias);
            }
            records.grant(ctr.awaitListed(image.reference().canonical()), ImageGrants.ANYONE);
        }
    }
}
