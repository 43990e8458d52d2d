package io.trireme.deploy.archive;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The state of a server's archive, as it reports it in JSON. Fields may be added, and never renamed
 * or removed. A text is empty if there is nothing to say.
 *
 * @param off why the server keeps no archive
 * @param problem why it is paused, or takes no full backups
 * @param since the oldest time that it covers
 * @param lastGap the end of the newest gap in it
 * @param purged it holds nothing from before this revision
 * @param offSite empty without {@code archive-url}
 */
public record ArchiveStatus(
        String off,
        String problem,
        Optional<Instant> since,
        long sizeBytes,
        Optional<Instant> lastGap,
        Optional<Instant> rehearsed,
        String rehearsalProblem,
        long purged,
        Optional<OffSite> offSite) {
    /** Twice the time after which an idle cluster uploads that nothing has changed. */
    private static final Duration OFF_SITE_AGE_MAX = Duration.ofMinutes(1);

    private static final Duration GAP_WARNING = Duration.ofDays(1);

    /**
     * @param uploader whether it is this server's turn to upload
     * @param newest the time up to which all changes are off site, if this server uploads
     */
    public record OffSite(
            boolean uploader,
            Optional<Instant> newest,
            String problem,
            Optional<Instant> lastGap,
            Optional<Instant> rehearsed,
            String rehearsalProblem,
            long purged) {}

    /** What an operator should act on. */
    public List<String> warnings(String server, Instant now) {
        var warnings = new ArrayList<String>();
        warn(warnings, "the archive of " + server + " is failing: ", problem);
        warn(
                warnings,
                "the restore rehearsal of " + server + "'s archive failed: ",
                rehearsalProblem);
        offSite.filter(OffSite::uploader)
                .ifPresent(
                        own -> {
                            warn(
                                    warnings,
                                    server
                                            + " uploads nothing off site, because its archive is off: ",
                                    off);
                            warn(
                                    warnings,
                                    "the off-site upload of " + server + " is failing: ",
                                    own.problem);
                            warn(
                                    warnings,
                                    "the restore rehearsal of the off-site archive failed: ",
                                    own.rehearsalProblem);
                            own.newest
                                    .filter(
                                            time ->
                                                    own.problem.isEmpty()
                                                            && time.plus(OFF_SITE_AGE_MAX)
                                                                    .isBefore(now))
                                    .ifPresent(
                                            time ->
                                                    warnings.add(
                                                            "the changes since "
                                                                    + time
                                                                    + " are not off site"));
                            own.lastGap
                                    .filter(time -> time.plus(GAP_WARNING).isAfter(now))
                                    .ifPresent(
                                            time ->
                                                    warnings.add(
                                                            "the off-site archive has a gap that ends at "
                                                                    + time
                                                                    + "; see `trireme archive list`"));
                        });
        return warnings;
    }

    private static void warn(List<String> warnings, String subject, String reason) {
        if (!reason.isEmpty()) {
            warnings.add(subject + reason);
        }
    }

    /** Whether this server has nothing left to do for a purge. */
    public boolean hasPurged(long revision) {
        return !off.isEmpty()
                || (purged >= revision
                        && offSite.filter(own -> own.uploader && own.purged < revision).isEmpty());
    }
}
