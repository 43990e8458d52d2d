package io.trireme.deploy.archive;

import io.trireme.deploy.backup.SealedSecrets;
import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.pki.RecoveryKey;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Turns an archive into an ordinary backup of one revision, with its sealed secrets beside it. The
 * same archive and revision always give the same bytes. One object per restore.
 */
public final class Replay {
    private final ArchiveSource source;
    private final Optional<RecoveryKey> key;
    private final Path work;
    private final Consumer<String> progress;
    private final List<String> damage = new ArrayList<>();
    private Catalog catalog = Catalog.EMPTY;

    /**
     * @param work an empty directory, which the caller deletes
     */
    public Replay(
            ArchiveSource source, Optional<RecoveryKey> key, Path work, Consumer<String> progress) {
        this.source = source;
        this.key = key;
        this.work = work;
        this.progress = progress;
    }

    /**
     * Returns the backup's file.
     *
     * @throws ConfigException if the key is wrong, or the archive does not cover the point
     * @throws DamagedFileException if a file that it needs is cut or altered
     */
    public Path to(RestoreTarget point) throws IOException {
        if (source.isSealed() && key.isEmpty()) {
            throw new ConfigException(source.url() + " is sealed; pass --recovery-key");
        }
        Path backup = work.resolve("backup");
        list(point);
        fetchSecrets(SealedSecrets.beside(backup));
        RestoreTarget wanted = point;
        while (true) {
            try {
                long revision = resolve(wanted);
                wanted = new RestoreTarget.AtRevision(revision);
                Catalog.Chain chain = findChain(revision).orElseThrow();
                newReplay().write(chain.until(file -> file.last() >= revision), revision, backup);
                return backup;
            } catch (DamagedFileException e) {
                // An older full backup, or a segment of another uploader, may take the file's
                // place.
                skip(e);
            } catch (ConfigException e) {
                if (damage.isEmpty()) {
                    throw e;
                }
                throw new DamagedFileException(
                        String.join("; ", damage) + ";", "so " + e.getMessage());
            }
        }
    }

    private ChainReplay newReplay() {
        return new ChainReplay(source, key, work, progress, ChainReplay.KEYS_MAX);
    }

    /** The files that were skipped because they are damaged. */
    List<String> damage() {
        return damage;
    }

    /** Lists the older segments, which can be many, only if they may be needed. */
    private void list(RestoreTarget point) throws IOException {
        long from =
                source.withoutSegments()
                        .findNewest(ArchiveFile.Kind.FULL)
                        .filter(
                                full ->
                                        switch (point) {
                                            case RestoreTarget.Latest _ -> true;
                                            case RestoreTarget.AtRevision(long revision) ->
                                                    revision >= full.last();
                                            case RestoreTarget.AtTime(Instant time) ->
                                                    !time.isBefore(full.time());
                                        })
                        .map(ArchiveFile::last)
                        .orElse(0L);
        catalog = source.catalog(from);
    }

    private void skip(DamagedFileException e) throws IOException {
        if (damage.contains(e.getMessage())) {
            throw e;
        }
        progress.accept("warning: " + e.getMessage());
        damage.add(e.getMessage());
        catalog =
                source.catalog(0)
                        .without(
                                file ->
                                        damage.stream()
                                                .anyMatch(
                                                        text ->
                                                                text.startsWith(
                                                                        file.name() + " ")));
    }

    /** It is the first file to be opened, so a wrong key is not taken for damage. */
    private void fetchSecrets(Path target) throws IOException {
        Optional<ArchiveFile> secrets = catalog.findNewest(ArchiveFile.Kind.SECRETS);
        if (key.isEmpty()) {
            return;
        }
        if (secrets.isEmpty()) {
            throw new ConfigException(source.url() + " has no file of sealed secrets");
        }
        try (InputStream in = source.read(secrets.get(), key)) {
            Files.copy(in, target);
        } catch (DamagedFileException e) {
            throw new ConfigException(
                    "%s was sealed with another recovery key, or its file %s is damaged"
                            .formatted(source.url(), secrets.get().name()),
                    e);
        }
    }

    private Optional<Catalog.Chain> findChain(long revision) {
        return catalog.findChain(full -> full.last() <= revision)
                .filter(chain -> chain.end().last() >= revision);
    }

    /** Returns a revision that the catalog covers. */
    private long resolve(RestoreTarget point) throws IOException {
        long revision =
                switch (point) {
                    case RestoreTarget.Latest _ -> catalog.lastRevision();
                    case RestoreTarget.AtRevision(long asked) -> asked;
                    case RestoreTarget.AtTime(Instant time) -> revisionAt(time);
                };
        if (findChain(revision).isEmpty()) {
            throw outside("revision " + revision, file -> file.last() <= revision);
        }
        return revision;
    }

    private long revisionAt(Instant time) throws IOException {
        Predicate<ArchiveFile> earlier = file -> !file.time().isAfter(time);
        Catalog.Chain chain =
                catalog.findChain(earlier)
                        .filter(found -> !found.end().time().isBefore(time))
                        .orElseThrow(() -> outside(time.toString(), earlier))
                        .until(earlier.negate());
        if (chain.segments().isEmpty()) {
            return chain.full().last();
        }
        return Math.max(chain.full().last(), newReplay().lastRevisionAt(chain.end(), time));
    }

    /** Names the nearest point before the one asked for, or else the first after it. */
    private ConfigException outside(String asked, Predicate<ArchiveFile> earlier) {
        Optional<ArchiveFile> nearest =
                catalog.findChain(earlier)
                        .map(Catalog.Chain::end)
                        .or(() -> catalog.all(ArchiveFile.Kind.FULL).stream().findFirst());
        boolean before = nearest.filter(earlier.negate()).isPresent();
        boolean inside = nearest.filter(file -> file.last() < catalog.lastRevision()).isPresent();
        return new ConfigException(
                "%s cannot be restored: %s"
                        .formatted(
                                asked,
                                nearest.map(
                                                file ->
                                                        "%s. The nearest point that can is %s: --to-revision %d"
                                                                .formatted(
                                                                        before
                                                                                ? "the archive begins later"
                                                                                : inside
                                                                                                || !damage
                                                                                                        .isEmpty()
                                                                                        ? "changes are missing before it"
                                                                                        : "the archive ends earlier",
                                                                        file.time(),
                                                                        file.last()))
                                        .orElse("the archive has no usable full backup")));
    }
}
