package io.trireme.deploy.archive;

import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.pki.PrivateFolder;
import io.trireme.deploy.pki.RecoveryKeys;
import io.trireme.store.Bytes;
import io.trireme.store.Consistency;
import io.trireme.store.KeyRange;
import io.trireme.store.KeyValue;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.backup.BackupReader;
import io.trireme.store.core.ByteWriter;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** The scheduled restore of an archive, and its comparison with the store. One thread runs it. */
final class Rehearsal {
    private static final Logger log = LoggerFactory.getLogger(Rehearsal.class);

    /** The pause after the server's start and after a failure, unless the interval is shorter. */
    private static final Duration PAUSE = Duration.ofMinutes(30);

    private static final long PAGE_BYTES = 4 << 20;

    private final Store store;
    private final FullBackups fulls;
    private final InstantSource clock;
    private final Duration interval;

    /** Its modification time is the last success, so the schedule continues across restarts. */
    private final Path mark;

    private Instant earliest;
    private volatile Optional<Instant> last = Optional.empty();
    private volatile String problem = "";

    Rehearsal(Store store, FullBackups fulls, InstantSource clock, Duration interval, Path mark) {
        this.store = store;
        this.fulls = fulls;
        this.clock = clock;
        this.interval = interval;
        this.mark = mark;
        postpone();
    }

    private void postpone() {
        earliest = clock.instant().plus(Collections.min(List.of(PAUSE, interval)));
    }

    Optional<Instant> findLast() {
        return last;
    }

    /** Why the last rehearsal failed; empty if it did not. */
    String problem() {
        return problem;
    }

    boolean isDue() throws IOException {
        if (last.isEmpty() && Files.exists(mark)) {
            last = Optional.of(Files.getLastModifiedTime(mark).toInstant());
        }
        Instant now = clock.instant();
        return interval.isPositive()
                && now.isAfter(earliest)
                && last.filter(time -> time.plus(interval).isAfter(now)).isEmpty();
    }

    /** Rehearses a restore to a revision; returns false if the archive turned out to be wrong. */
    boolean run(ArchiveSource source, RecoveryKeys keys, long revision) throws IOException {
        postpone();
        Optional<byte[]> expected = findStoreDigest(new Revision(revision));
        if (expected.isEmpty()) {
            // The store has compacted that revision; the next attempt takes a newer one.
            return true;
        }
        Path work = Files.createTempDirectory(mark.getParent(), "rehearsal.part");
        try {
            fulls.requireFree(work, 2 * store.space().inUseBytes());
            var replay = new Replay(source, keys, work, _ -> {});
            Path backup = replay.to(new RestoreTarget.AtRevision(revision));
            MessageDigest restored = digest();
            var _ = BackupReader.read(backup, (FullBackup.Keys) entry -> add(restored, entry));
            if (!replay.damage().isEmpty()) {
                return fail(source, replay.damage().getFirst());
            }
            if (!Arrays.equals(expected.get(), restored.digest())) {
                return fail(
                        source,
                        "the restored keys differ from the store's at revision " + revision);
            }
        } catch (DamagedFileException | ConfigException e) {
            return fail(source, e.getMessage());
        } catch (IOException e) {
            fail(source, e.toString());
            return true;
        } finally {
            PrivateFolder.delete(work);
        }
        Files.setLastModifiedTime(Files.write(mark, new byte[0]), FileTime.from(clock.instant()));
        last = Optional.of(clock.instant());
        problem = "";
        log.atInfo()
                .addKeyValue("archive", source.url())
                .addKeyValue("revision", revision)
                .log("restore rehearsed");
        return true;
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
            if (!(store.range(request) instanceof RangeOutcome.Found page)) {
                return Optional.empty();
            }
            page.entries().forEach(entry -> add(digest, entry));
            if (!page.more()) {
                return Optional.of(digest.digest());
            }
            start = page.entries().getLast().key().next();
        }
    }

    private static void add(MessageDigest digest, KeyValue entry) {
        var out = new ByteWriter((int) entry.sizeBytes()).writeBytes(entry.key());
        ArchivedChange.writeEntry(out, Heartbeats.lasting(entry));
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
