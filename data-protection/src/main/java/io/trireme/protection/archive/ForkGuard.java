package io.trireme.protection.archive;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.trireme.config.ArchiveUrl;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The tie between a server's own archive and one history. The file {@code position} is never behind
 * the changes beside it. An archive that the store does not continue is set aside. Only the
 * follower calls it, except for the status.
 */
final class ForkGuard {
    private static final Logger log = LoggerFactory.getLogger(ForkGuard.class);

    private static final String POSITION = "position";

    /** The file has a fixed size and is overwritten, which costs the file system no metadata. */
    private static final int POSITION_BYTES = 600;

    private final long createdNanos = System.nanoTime();
    private final String server;
    private final Continuity continuity;
    private final LocalArchive files;
    private final InstantSource clock;
    private String recorded = "";
    private boolean hasSetAside;
    private volatile Optional<Origin> origin = Optional.empty();
    private volatile List<String> formerArchives = List.of();

    ForkGuard(String server, Continuity continuity, InstantSource clock) {
        this.server = server;
        this.continuity = continuity;
        this.files = continuity.files();
        this.clock = clock;
    }

    Optional<String> findWarning() {
        return origin.flatMap(own ->
                own.findWarning(
                        "the archive of " + server,
                        clock.instant(),
                        Duration.ofNanos(System.nanoTime() - createdNanos)));
    }

    /** Lists the archive's files, or starts a new directory if the store does not continue them. */
    void open() throws IOException {
        Optional<String> fork = continuity.checkPosition(positionIn(files.directory()));
        if (fork.isEmpty()) {
            files.recover();
            fork = continuity.checkRevision(files.catalog());
        }
        if (fork.isPresent()) {
            setAside(fork.get());
        }
        recorded = positionIn(files.directory());
        origin = Origin.find(new DirectoryStorage(files.directory()));
        if (origin.isEmpty() && files.catalog().files().isEmpty()) {
            var begun =
                    new Origin(
                            clock.instant(),
                            server,
                            !continuity.timeline().ancestors().isEmpty(),
                            fork.orElse(""),
                            predecessors());
            Files.write(files.directory().resolve(Origin.FILE_NAME), begun.encode());
            origin = Optional.of(begun);
        }
        Path parent = files.directory().getParent();
        formerArchives =
                new DirectoryStorage(parent)
                        .directories().stream()
                                .filter(this::isFormer)
                                .map(name -> parent.resolve(name).toString())
                                .toList();
    }

    private boolean isFormer(String name) {
        return name.startsWith(files.directory().getFileName() + "-")
                || origin.filter(own -> own.predecessors().containsKey(name)).isPresent();
    }

    /** The directories of this server's earlier histories, as of the last {@link #open}. */
    List<String> formerArchives() {
        return formerArchives;
    }

    /** Records the store's position before its changes are written. */
    void recordPosition() throws IOException {
        if (!positionIn(files.directory()).equals(recorded)) {
            throw new IOException("something else has changed " + files.directory());
        }
        recorded = continuity.timeline().position().text();
        try (var file = new RandomAccessFile(files.directory().resolve(POSITION).toFile(), "rw")) {
            file.write(
                    (recorded + " ".repeat(Math.max(0, POSITION_BYTES - recorded.length())))
                            .getBytes(ISO_8859_1));
        }
    }

    private static String positionIn(Path directory) throws IOException {
        Path file = directory.resolve(POSITION);
        return Files.exists(file) ? Files.readString(file, ISO_8859_1).strip() : "";
    }

    private void setAside(String reason) throws IOException {
        // Two servers that set each other's files aside would fill the disk.
        if (hasSetAside) {
            throw new IOException(
                    "a clone of this server writes to %s; stop it or give it another backup-dir, and restart this server"
                            .formatted(files.directory()));
        }
        Path aside = Path.of(files.directory() + "-" + clock.instant().getEpochSecond());
        Files.move(files.directory(), aside);
        hasSetAside = true;
        log.atWarn()
                .addKeyValue("directory", aside)
                .addKeyValue("reason", reason)
                .log("the store does not continue its archive; moved the archive aside");
        files.recover();
    }

    /**
     * This server's archives of the histories that the store has left. An empty store has left
     * none.
     */
    private SortedMap<String, Long> predecessors() throws IOException {
        var found = new TreeMap<String, Long>();
        Path parent = files.directory().getParent();
        for (String name : new DirectoryStorage(parent).directories()) {
            if (name.matches("trireme-" + Pattern.quote(server) + "-[0-9a-f]{8}-archive(-[0-9]+)?")
                    && Continuity.LEFT.contains(
                            continuity.compare(positionIn(parent.resolve(name))))) {
                try (var source =
                        ArchiveSource.at(new ArchiveUrl.Directory(parent.resolve(name)))) {
                    found.put(name, source.newestChain().lastRevision());
                }
            }
        }
        return found;
    }
}
