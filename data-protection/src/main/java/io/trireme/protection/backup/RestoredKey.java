package io.trireme.protection.backup;

import io.trireme.config.pki.RecoveryKey;
import io.trireme.config.pki.RecoveryKeys;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The recovery key of a restored cluster. Going back in time must not quietly bring back a key that
 * was replaced because it had leaked.
 *
 * @param own the key that sealed the restore point
 * @param next the key with which the restored cluster seals
 * @param retired whether {@code own} may have been replaced. If it stays in use, {@code status}
 *     warns
 * @param earlier the given keys that had been replaced before; copies of volumes may need them
 */
record RestoredKey(RecoveryKey own, RecoveryKey next, boolean retired, List<RecoveryKey> earlier) {
    /**
     * Keys have no order, so a further key that the operator gives is only a reason to warn.
     *
     * @param earlier the ids of the keys that were retired before the restore point
     * @param newestId that of the last key of the restore point's archive; empty for a backup file
     */
    static RestoredKey plan(
            RecoveryKey own, List<String> earlier, RecoveryKeys given, Optional<String> newestId) {
        boolean replaced =
                newestId.map(List::of).orElse(given.ids()).stream()
                        .anyMatch(id -> !id.equals(own.id()) && !earlier.contains(id));
        return new RestoredKey(
                own,
                newestId.filter(_ -> replaced).flatMap(given::find).orElse(own),
                replaced || earlier.contains(own.id()),
                given.all().stream().filter(key -> earlier.contains(key.id())).toList());
    }

    /** A pki-dir that has replaced the restore point's key keeps its own. */
    RestoredKey in(Path pkiDir) throws IOException {
        return Files.exists(RecoveryKeys.retiredFile(pkiDir, own.id()))
                ? new RestoredKey(own, RecoveryKeys.findCurrent(pkiDir).orElse(next), true, earlier)
                : this;
    }

    String describe() {
        if (!next.equals(own)) {
            return "the recovery key %s was replaced later, so the cluster seals with the newer key %s"
                    .formatted(own, next);
        }
        return (retired
                        ? "the cluster seals with the recovery key %s, which appears to have been replaced; run `trireme secrets rotate-recovery-key` as soon as it has started"
                        : "the cluster seals with the recovery key %s; if that has leaked, run `trireme secrets rotate-recovery-key`")
                .formatted(own);
    }
}
