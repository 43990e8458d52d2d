package io.trireme.protection.archive;

import io.trireme.protection.backup.ScheduledBackups;
import io.trireme.store.KeyValue;
import io.trireme.store.Revision;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The part of an operator's purge that concerns a server's scheduled backups. Turning encryption on
 * purges only the archive, because those backups are the way back from an upgrade. One thread runs
 * it.
 */
final class BackupPurge {
    /**
     * The value of the purge's key. A purge of release 0.4.0 has none, and promised to keep
     * backups.
     */
    static final String REQUEST = "backups";

    private final StoreKey key;
    private final ScheduledBackups backups;
    private Revision done = Revision.ZERO;
    private volatile long checked;
    private volatile List<Path> kept = List.of();

    BackupPurge(StoreKey key, ScheduledBackups backups) {
        this.key = key;
        this.backups = backups;
    }

    void run() throws IOException {
        long revision = key.store().status().revision().value();
        Optional<Revision> due =
                key.find()
                        .filter(entry -> entry.value().toUtf8().equals(REQUEST))
                        .map(KeyValue::modified);
        if (due.isPresent() && !due.get().equals(done)) {
            kept = backups.purge(due.get());
            done = due.get();
        }
        checked = revision;
    }

    /** The revision up to which all purges are complete. */
    long checked() {
        return checked;
    }

    /** The copies that the last purge has left. */
    List<Path> kept() {
        return kept;
    }
}
