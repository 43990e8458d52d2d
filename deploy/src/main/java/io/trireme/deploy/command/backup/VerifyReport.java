package io.trireme.deploy.command.backup;

import io.trireme.protection.archive.ArchiveSource.Gap;
import io.trireme.protection.archive.ArchiveSource.Stretch;
import io.trireme.protection.volume.Copy;

import java.io.PrintWriter;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/**
 * The result of {@code backup verify}. Its JSON fields may be added to, and are never renamed.
 *
 * @param problem why it would not restore; empty if it would
 * @param recoveryKeys the ids of the keys that were given
 * @param stretches by the names of an archive's files; only the newest moment is restored
 * @param volumes the newest copy of each local volume, whose repository has passed a check
 */
record VerifyReport(
        String source,
        boolean restorable,
        String problem,
        Optional<Moment> newest,
        List<String> recoveryKeys,
        List<Stretch> stretches,
        List<Gap> gaps,
        List<Copy> volumes,
        List<String> warnings) {
    /**
     * The moment that was restored.
     *
     * @param decrypted the Secrets, add-ons and other objects that were stored encrypted
     */
    record Moment(
            String clusterId,
            long revision,
            Instant time,
            long keys,
            long secrets,
            long decrypted) {}

    void print(PrintWriter out) {
        out.println(source + (restorable ? " restores." : " did not restore."));
        newest.ifPresent(moment -> {
            BackupText.line(out, "cluster", moment.clusterId);
            BackupText.line(out, "newest", moment.time + ", revision " + moment.revision);
            BackupText.line(out, "content", moment.keys + " keys; Secrets: " + moment.secrets);
            BackupText.line(out, "decrypted", "every encrypted object (" + moment.decrypted + ")");
        });
        stretches.forEach(stretch -> print(out, stretch));
        for (Gap gap : gaps) {
            BackupText.line(
                    out,
                    "gap",
                    "nothing between %s and %s can be restored (revisions %d and %d)"
                            .formatted(
                                    gap.from(),
                                    gap.until(),
                                    gap.afterRevision(),
                                    gap.untilRevision()));
        }
        if (gaps.isEmpty() && !stretches.isEmpty() && restorable) {
            BackupText.line(out, "gaps", "none");
        }
        for (Copy copy : volumes) {
            BackupText.line(
                    out,
                    "volume",
                    "%s has a complete copy of %s"
                            .formatted(
                                    copy.repository().volume(),
                                    copy.time().truncatedTo(ChronoUnit.SECONDS)));
        }
        warnings.forEach(warning -> BackupText.line(out, "warning", warning));
        out.flush();
    }

    private void print(PrintWriter out, Stretch stretch) {
        List<String> missing =
                stretch.recoveryKeys().stream().filter(id -> !recoveryKeys.contains(id)).toList();
        String keys =
                stretch.recoveryKeys().isEmpty()
                        ? "its recovery key is not recorded"
                        : "recovery key " + String.join(" and ", stretch.recoveryKeys());
        BackupText.line(
                out,
                missing.isEmpty() ? "covers" : "locked",
                "%s to %s, revisions %d-%d; %s"
                        .formatted(
                                stretch.firstTime(),
                                stretch.lastTime(),
                                stretch.firstRevision(),
                                stretch.lastRevision(),
                                missing.isEmpty()
                                        ? keys
                                        : "it needs the recovery key "
                                                + String.join(" and ", missing)));
    }
}
