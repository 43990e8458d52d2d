package io.trireme.protection.archive;

import io.trireme.config.ConfigException;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.protection.backup.RestorePoint;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Turns an archive into an ordinary backup of one revision, with its sealed secrets beside it. The
 * same archive and revision always give the same bytes. One object per restore.
 */
public final class Replay {
    private final ArchiveSource source;
    private final RecoveryKeys keys;
    private final Path work;
    private final Consumer<String> progress;
    private final List<String> damage = new ArrayList<>();
    private final Set<String> skippedSecrets = new TreeSet<>();
    private Catalog catalog = Catalog.EMPTY;

    /**
     * @param work an empty directory, which the caller deletes
     */
    public Replay(ArchiveSource source, RecoveryKeys keys, Path work, Consumer<String> progress) {
        this.source = source;
        this.keys = keys;
        this.work = work;
        this.progress = progress;
    }

    /**
     * Returns the backup's file.
     *
     * @throws ConfigException if a recovery key is missing, or the archive does not cover the point
     * @throws DamagedFileException if a file that it needs is cut or altered
     */
    public Path to(RestoreTarget point) throws IOException {
        if (source.isSealed() && keys.isEmpty()) {
            throw new ConfigException(source.url() + " is sealed; pass --recovery-key");
        }
        Path backup = work.resolve("backup");
        list(point);

        RestoreTarget wanted = point;
        while (true) {
            try {
                long revision = resolve(wanted);
                wanted = new RestoreTarget.AtRevision(revision);
                Catalog.Chain chain = findChain(revision).orElseThrow();
                if (!keys.isEmpty()) {
                    requireKeys(source.isSealed() ? chain.full().last() : revision, revision);
                    Files.write(RestorePoint.secretsFile(backup), readSecrets(revision));
                }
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
                        String.join("; ", damage) + ";", "so " + e.getMessage() + keyHint());
            }
        }
    }

    private ChainReplay newReplay() {
        return new ChainReplay(source, keys, work, progress, ChainReplay.KEYS_MAX);
    }

    /**
     * The time up to which the archive has all changes, after {@link #to}. An idle cluster's last
     * change can be hours earlier.
     */
    public Optional<Instant> findEndTime() {
        return catalog.findEnd().map(ArchiveFile::time);
    }

    /** The files that the restore did without, because they are damaged or were never written. */
    public List<String> damage() {
        return Stream.concat(damage.stream(), skippedSecrets.stream()).toList();
    }

    /** Lists the older segments, which can be many, only if they may be needed. */
    private void list(RestoreTarget point) throws IOException {
        Catalog outline = source.withoutSegments();
        long from =
                outline.findNewest(ArchiveFile.Kind.FULL)
                        .filter(full ->
                                switch (point) {
                                    case RestoreTarget.Latest _ -> true;
                                    case RestoreTarget.AtRevision(long revision) ->
                                            revision >= full.last();
                                    case RestoreTarget.AtTime(Instant time) ->
                                            !time.isBefore(full.time())
                                                    && outline.all(ArchiveFile.Kind.JUMP).stream()
                                                            .noneMatch(marker ->
                                                                    ClockJump.of(marker)
                                                                            .length()
                                                                            .isNegative());
                                })
                        .map(ArchiveFile::last)
                        .orElse(0L);
        catalog = new Lineage(source, keys).catalog(from);
    }

    private void skip(DamagedFileException e) throws IOException {
        if (damage.contains(e.getMessage())) {
            throw e;
        }
        progress.accept("warning: " + e.getMessage());
        damage.add(e.getMessage());
        catalog =
                new Lineage(source, keys)
                        .catalog(0)
                        .without(file ->
                                damage.stream()
                                        .anyMatch(text -> text.startsWith(file.name() + " ")));
    }

    /** Where no key is recorded, a file that another key sealed looks damaged. */
    private String keyHint() {
        boolean recorded =
                catalog.files().stream()
                        .filter(ArchiveFile::hasData)
                        .findFirst()
                        .flatMap(oldest -> catalog.findKey(oldest.last()))
                        .isPresent();
        return source.isSealed() && !recorded
                ? "\nIf the recovery key was replaced, pass the old and the new one, each with --recovery-key."
                : "";
    }

    /**
     * The id of the recovery key that the archive used last, after {@link #to}. It is "unknown" if
     * it was not recorded and is none of the given keys.
     */
    public Optional<String> findNewestKeyId() throws IOException {
        Optional<String> recorded =
                catalog.findNewest(ArchiveFile.Kind.KEY).map(ArchiveFile::label);
        Optional<ArchiveFile> secrets = catalog.findNewest(ArchiveFile.Kind.SECRETS);
        if (recorded.isPresent() || secrets.isEmpty() || !source.isSealed()) {
            return recorded;
        }
        for (RecoveryKey key : keys.all()) {
            if (source.findContent(secrets.get(), RecoveryKeys.of(key)).isPresent()) {
                return Optional.of(key.id());
            }
        }
        return Optional.of("unknown");
    }

    private void requireKeys(long first, long last) {
        List<String> missing =
                catalog.keyIds(first, last).stream().filter(id -> keys.find(id).isEmpty()).toList();
        if (!missing.isEmpty()) {
            throw new ConfigException(
                    "%s was sealed with another recovery key: revision %d needs the key %s, but you passed %s. Repeat --recovery-key for each key; `trireme backup list` shows which key opens what"
                            .formatted(
                                    source.url(),
                                    last,
                                    String.join(" and ", missing),
                                    String.join(" and ", keys.ids())));
        }
    }

    /** It is the first file to be opened, so a wrong key is not taken for damage. */
    private byte[] readSecrets(long revision) throws IOException {
        if (catalog.findNewest(ArchiveFile.Kind.UNSEALED)
                .filter(marker -> marker.last() <= revision)
                .isPresent()) {
            String text =
                    "the server could not seal its keys at that time, so the restore gets earlier ones";
            progress.accept("warning: " + text);
            skippedSecrets.add(text);
        }
        List<ArchiveFile> candidates = secretsFor(revision);
        if (candidates.isEmpty()) {
            throw new ConfigException(source.url() + " has no file of sealed secrets");
        }
        for (ArchiveFile file : candidates) {
            Optional<byte[]> content = source.findContent(file, keys);
            if (content.isPresent()) {
                return content.get();
            }
            if (catalog.findKey(file.last())
                    .flatMap(marker -> keys.find(marker.label()))
                    .isPresent()) {
                skipSecrets(new DamagedFileException(file.name()).getMessage());
            }
        }
        throw new ConfigException(
                "%s was sealed with another recovery key, or its file %s is damaged%s"
                        .formatted(source.url(), candidates.getFirst().name(), keyHint()));
    }

    /**
     * The best first. A listing alone does not show that the right file is missing, or that another
     * is a clone's.
     */
    private List<ArchiveFile> secretsFor(long revision) throws IOException {
        List<ArchiveFile> listed = catalog.secretsForRestore(revision);
        Optional<ArchiveFile> named =
                new Lineage(source, keys)
                        .findSecrets(catalog, revision)
                        .or(() -> catalog.findMissingSecrets(revision));
        if (named.isEmpty()) {
            return listed;
        }
        ArchiveFile own = named.get();
        List<ArchiveFile> later =
                listed.stream()
                        .filter(file ->
                                file.last() >= own.last() && !file.name().equals(own.name()))
                        .toList();
        if (catalog.all(ArchiveFile.Kind.SECRETS).stream()
                .anyMatch(file -> file.name().equals(own.name()))) {
            return Stream.concat(Stream.of(own), later.stream()).toList();
        }
        String text = own.name() + " is missing";
        if (later.isEmpty() && catalog.findSecrets(revision).isPresent()) {
            throw new ConfigException(
                    "revision %d cannot be restored: %s from %s, and earlier keys and settings may not fit. Put the file back, or pass --to-revision %d"
                            .formatted(revision, text, source.url(), own.last() - 1));
        }
        skipSecrets(text);
        return later;
    }

    private void skipSecrets(String reason) {
        progress.accept("warning: " + reason + "; looking for later keys and settings");
        skippedSecrets.add(reason);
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
        List<ArchiveTimes.Period> periods = catalog.times().periodsAt(time);
        if (periods.size() == 1 && !periods.getFirst().doubtful()) {
            return revisionAt(time, periods.getFirst());
        }
        var options = new ArrayList<String>();
        var unreadable = new ArrayList<ConfigException>();
        for (ArchiveTimes.Period period : periods) {
            try {
                options.add(
                        "--to-revision "
                                + revisionAt(time, period)
                                + (period.doubtful() ? " (by the clock that seems wrong)" : ""));
            } catch (ConfigException e) {
                unreadable.add(e);
            }
        }
        if (options.isEmpty() && !unreadable.isEmpty()) {
            throw unreadable.getLast();
        }
        var message =
                new StringBuilder(
                        "%s cannot be placed, because a server's clock was set back. Changes have that time at %s. `trireme history` shows the revision of each change"
                                .formatted(time, String.join(" and at ", options)));
        unreadable.forEach(e ->
                message.append("\nOther changes may have that time too, but cannot be read: ")
                        .append(e.getMessage()));
        throw new ConfigException(message.toString());
    }

    private long revisionAt(Instant time, ArchiveTimes.Period period) throws IOException {
        Predicate<ArchiveFile> earlier = period.upTo(time);
        // A server that has lagged dates changes too late, so their first upload counts.
        Catalog.Chain chain =
                catalog.findChain(earlier)
                        .or(() -> catalog.findChain(full -> isFollowedBy(full, earlier)))
                        .map(catalog::withOverlapped)
                        .map(found ->
                                found.until(file ->
                                        file.last() >= period.last()
                                                || (file.isSegment() && !earlier.test(file))))
                        .filter(found ->
                                found.end().last() > period.after()
                                        && !found.end().time().isBefore(time))
                        .orElseThrow(() -> outside(time.toString(), earlier));
        if (chain.segments().isEmpty()) {
            return chain.full().last();
        }
        if (source.isSealed()) {
            requireKeys(chain.end().last(), chain.end().last());
            var _ = readSecrets(chain.end().last());
        }
        List<ArchiveFile> segments = chain.segments();
        ArchiveFile previous =
                segments.size() > 1 ? segments.get(segments.size() - 2) : chain.full();
        Instant since = previous.last() > period.after() ? previous.time() : period.from();
        return Math.max(previous.last(), newReplay().lastRevisionAt(chain.end(), since, time));
    }

    /** A full backup may be dated up to two minutes after the changes that follow it. */
    private boolean isFollowedBy(ArchiveFile full, Predicate<ArchiveFile> earlier) {
        return catalog.segmentsAfter(full.last()).stream().limit(1).anyMatch(earlier);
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
                                nearest.map(file ->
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
