package io.trireme.protection.archive;

import io.trireme.config.ConfigException;
import io.trireme.config.pki.PrivateFolder;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.protection.backup.RestorePoint;
import io.trireme.store.Bytes;
import io.trireme.store.Consistency;
import io.trireme.store.KeyRange;
import io.trireme.store.KeyValue;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Revision;
import io.trireme.store.StoreHistory;
import io.trireme.store.backup.BackupReader;
import io.trireme.store.core.ByteWriter;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;

/**
 * The scheduled restore of an archive with nothing but the present recovery key. The data must
 * equal the store's, the keys and settings must equal the server's, and those keys must decrypt
 * every Secret. One thread runs it.
 */
final class Rehearsal {
    private static final Logger log = LoggerFactory.getLogger(Rehearsal.class);

    private static final long PAGE_BYTES = 4 << 20;

    private final ArchiveParts parts;
    private final RehearsalSchedule schedule;
    private volatile String problem = "";

    /**
     * @param mark the name of the file that records the last success
     */
    Rehearsal(ArchiveParts parts, String mark) {
        this.parts = parts;
        this.schedule =
                new RehearsalSchedule(
                        parts.clock(),
                        parts.config().backups().archive().rehearsalInterval(),
                        parts.files().directory().resolve(mark));
    }

    Optional<Instant> findLast() {
        return schedule.findLast();
    }

    /** Why the last rehearsal failed; empty if it did not. */
    String problem() {
        return problem;
    }

    boolean isDue() throws IOException {
        return parts.sealer().problem().isEmpty()
                && schedule.isDue(
                        parts.sealer().findContent().map(Sealer.Content::digest).orElse(""));
    }

    /** Rehearses a restore to a revision; returns false if the archive needs a full backup. */
    boolean run(ArchiveSource source, long revision) throws IOException {
        var keys =
                new RecoveryKeys(
                        RecoveryKeys.findCurrent(parts.config().pkiDir()).stream().toList());
        String secrets = keys.isEmpty() ? "" : RestorePoint.digest(parts.config());
        if (!keys.isEmpty()
                && parts.sealer()
                        .findContent()
                        .filter(content ->
                                content.digest().equals(secrets) && content.since() <= revision)
                        .isEmpty()) {
            // The keys have changed since that revision.
            parts.sealer().readAgain();
            return true;
        }
        schedule.begin();
        Optional<byte[]> data = findStoreDigest(new Revision(revision));
        if (data.isEmpty()) {
            // The store has compacted that revision; the next attempt takes a newer one.
            return true;
        }
        Path work = Files.createTempDirectory(parts.files().directory(), "rehearsal.part");
        try {
            parts.fulls().requireFree(work, 2 * parts.store().space().inUseBytes());
            var replay = new Replay(source, keys, work, _ -> {});
            var point = RestorePoint.read(replay.to(new RestoreTarget.AtRevision(revision)), keys);
            if (!replay.damage().isEmpty()) {
                return fail(source, replay.damage().getFirst());
            }
            if (!Arrays.equals(data.get(), digestOf(point.file()))) {
                return fail(
                        source,
                        "the restored keys differ from the store's at revision " + revision);
            }
            if (!point.digest().equals(secrets)) {
                return fail(
                        source,
                        "the restored CAs, keys or settings differ from this server's at revision "
                                + revision);
            }
            decrypt(source, point);
        } catch (DamagedFileException | ConfigException e) {
            return fail(source, e.getMessage());
        } catch (IOException e) {
            fail(source, e.toString());
        } finally {
            PrivateFolder.delete(work);
        }
        return true;
    }

    /** The last check. The archive equals the server by now, so no full backup would repair it. */
    private void decrypt(ArchiveSource source, RestorePoint point) throws IOException {
        try {
            long decrypted = point.hasSecrets() ? point.verify() : 0;
            problem = "";
            schedule.succeed();
            log.atInfo()
                    .addKeyValue("archive", source.url())
                    .addKeyValue("revision", point.summary().revision())
                    .addKeyValue("decrypted", decrypted)
                    .log("restore rehearsed");
        } catch (ConfigException e) {
            fail(source, e.getMessage());
        }
    }

    private byte[] digestOf(Path backup) throws IOException {
        MessageDigest digest = digest();
        var _ = BackupReader.read(backup, (FullBackup.Keys) entry -> add(digest, entry));
        return digest.digest();
    }

    private boolean fail(ArchiveSource source, String reason) {
        problem = reason;
        log.atWarn()
                .addKeyValue("archive", source.url())
                .addKeyValue("reason", reason)
                .log("restore rehearsal failed");
        return false;
    }

    private Optional<byte[]> findStoreDigest(Revision revision) {
        MessageDigest digest = digest();
        for (Bytes start = Bytes.EMPTY; ; ) {
            var request =
                    RangeRequest.of(new KeyRange(start, Bytes.EMPTY))
                            .at(revision)
                            .with(Consistency.SERIALIZABLE)
                            .uncounted()
                            .withPageBytes(PAGE_BYTES);
            if (!(parts.store().range(request) instanceof RangeOutcome.Found page)) {
                return Optional.empty();
            }
            page.entries().forEach(entry -> add(digest, entry));
            if (!page.more()) {
                return Optional.of(digest.digest());
            }
            start = page.entries().getLast().key().next();
        }
    }

    private void add(MessageDigest digest, KeyValue entry) {
        if (entry.key().equals(StoreHistory.ANCESTORS_KEY)) {
            // A backup has this key before the store does.
            return;
        }
        var out = new ByteWriter((int) entry.sizeBytes()).writeBytes(entry.key());
        ArchivedChange.writeEntry(out, parts.heartbeats().lasting(entry));
        digest.update(out.toBytes().array());
    }

    private static MessageDigest digest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }
}
