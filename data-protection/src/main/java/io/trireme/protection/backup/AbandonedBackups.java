package io.trireme.protection.backup;

import io.trireme.api.timeline.Position;
import io.trireme.api.timeline.Relation;
import io.trireme.common.io.Durable;
import io.trireme.protection.timeline.Timeline;
import io.trireme.store.backup.BackupFileException;
import io.trireme.store.backup.BackupReader;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/**
 * The check that takes backups out of the rotation once the store no longer continues them. After a
 * revert to a snapshot they may be the last copy of acknowledged writes.
 */
record AbandonedBackups(BackupDirectory directory, Timeline timeline) {
    private static final Logger log = LoggerFactory.getLogger(AbandonedBackups.class);

    /**
     * Runs between taking a backup and naming it, so that the stored position covers every backup.
     */
    void check() throws IOException {
        List<BackupDirectory.Entry> earlier = directory.own();
        if (!earlier.isEmpty() && !continues(earlier.getLast().file())) {
            for (var backup : earlier) {
                Path kept = directory.abandon(backup);
                log.atWarn()
                        .addKeyValue("file", kept)
                        .log("the store was rolled back; this backup is kept until you delete it");
            }
        }
        Durable.write(directory.position(), timeline.position().text() + "\n");
    }

    private boolean continues(Path newest) throws IOException {
        return switch (compare()) {
            case CONTINUES -> true;
            case ROLLED_BACK, FORKED, REPLACED, SUPERSEDED, UNRELATED -> false;
            case UNCONFIRMED ->
                    throw new IOException(
                            "no quorum confirmed that the store continues its backups");
            case UNKNOWN -> isReached(newest);
        };
    }

    /** The backups of older releases have no position. */
    private Relation compare() throws IOException {
        try {
            return Position.parse(
                            Files.readString(directory.position(), StandardCharsets.ISO_8859_1))
                    .map(timeline::compare)
                    .orElse(Relation.UNKNOWN);
        } catch (NoSuchFileException | IllegalArgumentException _) {
            return Relation.UNKNOWN;
        }
    }

    private boolean isReached(Path backup) throws IOException {
        try {
            return BackupReader.verify(backup).revision().value() <= timeline.position().revision();
        } catch (BackupFileException e) {
            log.atWarn().addKeyValue("reason", e.getMessage()).log("the last backup is damaged");
            return true;
        }
    }
}
