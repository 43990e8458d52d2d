package io.trireme.protection.archive;

import io.trireme.config.report.Problem;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
 * @param recoveryKey the id of the key with which the server seals
 * @param notices warnings of recent events, such as a fork or a step of the clock
 * @param formerArchives the locations of the archives, backups and stores that were set aside,
 *     which no purge changes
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
        Optional<OffSite> offSite,
        String recoveryKey,
        List<String> notices,
        List<String> formerArchives) {
    private static final String STATUS = "trireme backup status";
    private static final String LIST = "trireme backup list";

    /** Twice the time after which an idle cluster uploads that nothing has changed. */
    private static final Duration OFF_SITE_AGE_MAX = Duration.ofMinutes(1);

    /** How long an event such as a gap is a warning. */
    static final Duration RECENT = Duration.ofDays(1);

    public ArchiveStatus {
        notices = List.copyOf(notices);
        formerArchives = List.copyOf(formerArchives);
    }

    /**
     * @param uploader whether it is this server's turn to upload
     * @param newest the time up to which all changes are off site, if this server uploads
     * @param intervalMillis the pause between uploads
     * @param keepsDeletedFiles whether the bucket only hid the last file that this server deleted
     */
    public record OffSite(
            boolean uploader,
            Optional<Instant> newest,
            String problem,
            Optional<Instant> lastGap,
            Optional<Instant> rehearsed,
            String rehearsalProblem,
            long purged,
            long intervalMillis,
            Optional<Boolean> keepsDeletedFiles) {}

    /** The messages of this server's problems. */
    public List<String> warnings(String server, Instant now) {
        return problems(server, now).stream().map(Problem::message).toList();
    }

    List<Problem> problems(String server, Instant now) {
        var problems = new ArrayList<Problem>();
        notices.forEach(notice -> problems.add(Problem.warning("archive-notice", notice, LIST)));
        addFailure(
                problems, "archive-failing", "the archive of " + server + " is failing: ", problem);
        addFailure(
                problems,
                "rehearsal-failed",
                "the restore rehearsal of " + server + "'s archive failed: ",
                rehearsalProblem);
        offSite.filter(OffSite::uploader)
                .ifPresent(own -> problems.addAll(uploadProblems(server, own, now)));
        return problems;
    }

    private List<Problem> uploadProblems(String server, OffSite own, Instant now) {
        var problems = new ArrayList<Problem>();
        addFailure(
                problems,
                "off-site-failing",
                server + " uploads nothing off site, because its archive is off: ",
                off);
        addFailure(
                problems,
                "off-site-failing",
                "the off-site upload of " + server + " is failing: ",
                own.problem);
        addFailure(
                problems,
                "rehearsal-failed",
                "the restore rehearsal of the off-site archive failed: ",
                own.rehearsalProblem);
        Instant newest = own.newest.orElse(now);
        if (own.problem.isEmpty()) {
            findBehind(own, now).ifPresent(problems::add);
        }
        if (findAge(newest, now).isEmpty()) {
            String message =
                    "the age of the off-site copy is unknown: %s dates it %s, which is in the future; check the clocks"
                            .formatted(server, newest);
            problems.add(Problem.warning("clock-skew", message, "timedatectl").on(server));
        }
        own.lastGap
                .filter(time -> isRecent(time, now))
                .map(time -> "the off-site archive has a gap that ends at " + time)
                .ifPresent(text -> problems.add(Problem.warning("off-site-gap", text, LIST)));
        return problems;
    }

    /** An error if the upload after this one is overdue. */
    static Optional<Problem> findBehind(OffSite last, Instant now) {
        Duration limit = OFF_SITE_AGE_MAX.plusMillis(last.intervalMillis);
        return last.newest
                .filter(newest -> newest.plus(limit).isBefore(now))
                .map(newest ->
                        Problem.error(
                                "off-site-behind",
                                "the changes since " + newest + " are not off site",
                                STATUS));
    }

    /** The age of a time from another clock; empty if one of the two clocks must be wrong. */
    public static Optional<Duration> findAge(Instant time, Instant now) {
        return ClockJump.isBack(time, now)
                ? Optional.empty()
                : Optional.of(time.isAfter(now) ? Duration.ZERO : Duration.between(time, now));
    }

    /** A warning if the servers seal with different recovery keys. */
    public static Optional<Problem> findKeyMismatch(SortedMap<String, ArchiveStatus> servers) {
        var keys = new TreeMap<String, String>();
        servers.forEach((name, own) -> keys.put(name, own.recoveryKey));
        keys.values().removeIf(String::isEmpty);
        if (keys.values().stream().distinct().count() < 2) {
            return Optional.empty();
        }
        String ids =
                keys.entrySet().stream()
                        .map(one -> one.getKey() + ": " + one.getValue())
                        .collect(Collectors.joining(", "));
        return Optional.of(
                Problem.warning(
                        "recovery-keys-differ",
                        "the servers have different recovery keys (%s); keep them, since a restore may need each"
                                .formatted(ids),
                        "trireme secrets rotate-recovery-key"));
    }

    /** A time far in the future, from a wrong clock, must not keep a warning until then. */
    static boolean isRecent(Instant time, Instant now) {
        return Duration.between(time, now).abs().compareTo(RECENT) < 0;
    }

    /** It is no warning, because the archive has no right to read the bucket's lifecycle rules. */
    public static Optional<String> findVersioningNote(Map<String, ArchiveStatus> servers) {
        return servers.values().stream()
                .flatMap(own -> own.offSite.stream())
                .filter(own -> own.keepsDeletedFiles.orElse(false))
                .findFirst()
                .map(_ ->
                        "The bucket is versioned: it keeps expired and purged files until a lifecycle rule deletes noncurrent versions and delete markers.");
    }

    /** The first text that is not empty, if any. */
    static String firstReason(String... reasons) {
        return Stream.of(reasons).filter(text -> !text.isEmpty()).findFirst().orElse("");
    }

    private static void addFailure(
            List<Problem> problems, String id, String subject, String reason) {
        if (!reason.isEmpty()) {
            problems.add(Problem.error(id, subject + reason, STATUS));
        }
    }

    /** The servers that have yet to finish a purge, and "off site" until an uploader has. */
    public static List<String> pendingPurge(Map<String, ArchiveStatus> servers, long revision) {
        var pending = new ArrayList<String>();
        servers.forEach((name, own) -> {
            if (own.off.isEmpty() && own.purged < revision) {
                pending.add(name);
            }
        });
        List<OffSite> offSite =
                servers.values().stream().flatMap(own -> own.offSite.stream()).toList();
        if (!offSite.isEmpty() && offSite.stream().allMatch(own -> own.purged < revision)) {
            pending.add("off site");
        }
        return pending;
    }
}
