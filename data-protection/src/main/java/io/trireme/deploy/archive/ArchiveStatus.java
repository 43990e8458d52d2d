package io.trireme.deploy.archive;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
 * @param formerArchives the locations of the archives that were set aside, which no purge changes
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
    /** Twice the time after which an idle cluster uploads that nothing has changed. */
    private static final Duration OFF_SITE_AGE_MAX = Duration.ofMinutes(1);

    /** How long an event such as a gap is a warning. */
    static final Duration RECENT = Duration.ofDays(1);

    /** An older server leaves the newer fields out. */
    public ArchiveStatus {
        recoveryKey = Objects.requireNonNullElse(recoveryKey, "");
        notices = List.copyOf(Objects.requireNonNullElse(notices, List.of()));
        formerArchives = List.copyOf(Objects.requireNonNullElse(formerArchives, List.of()));
    }

    /**
     * @param uploader whether it is this server's turn to upload
     * @param newest the time up to which all changes are off site, if this server uploads
     * @param intervalMillis the pause between uploads; empty from an older server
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
            Optional<Long> intervalMillis,
            Optional<Boolean> keepsDeletedFiles) {}

    /** What an operator should act on. */
    public List<String> warnings(String server, Instant now) {
        var warnings = new ArrayList<>(notices);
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
                                                                    .plusMillis(
                                                                            own.intervalMillis
                                                                                    .orElse(0L))
                                                                    .isBefore(now))
                                    .ifPresent(
                                            time ->
                                                    warnings.add(
                                                            "the changes since "
                                                                    + time
                                                                    + " are not off site"));
                            own.newest
                                    .filter(time -> findAge(time, now).isEmpty())
                                    .ifPresent(
                                            time ->
                                                    warnings.add(
                                                            "the age of the off-site copy is unknown: %s dates it %s, which is in the future; check the clocks"
                                                                    .formatted(server, time)));
                            own.lastGap
                                    .filter(time -> isRecent(time, now))
                                    .ifPresent(
                                            time ->
                                                    warnings.add(
                                                            "the off-site archive has a gap that ends at "
                                                                    + time
                                                                    + "; see `trireme backup list`"));
                        });
        return warnings;
    }

    /** The age of a time from another clock; empty if one of the two clocks must be wrong. */
    public static Optional<Duration> findAge(Instant time, Instant now) {
        return ClockJump.isBack(time, now)
                ? Optional.empty()
                : Optional.of(time.isAfter(now) ? Duration.ZERO : Duration.between(time, now));
    }

    /** A warning if the servers seal with different recovery keys. */
    public static Optional<String> findKeyMismatch(SortedMap<String, ArchiveStatus> servers) {
        var keys = new TreeMap<String, String>();
        servers.forEach((name, own) -> keys.put(name, own.recoveryKey));
        keys.values().removeIf(String::isEmpty);
        return keys.values().stream().distinct().count() < 2
                ? Optional.empty()
                : Optional.of(
                        "the servers have different recovery keys (%s), and a restore may need each; keep them, and run `trireme secrets rotate-recovery-key`"
                                .formatted(
                                        keys.entrySet().stream()
                                                .map(one -> one.getKey() + ": " + one.getValue())
                                                .collect(Collectors.joining(", "))));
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
                .map(
                        _ ->
                                "The bucket is versioned: it keeps expired and purged files until a lifecycle rule deletes noncurrent versions and delete markers.");
    }

    /** The first text that is not empty, if any. */
    static String firstReason(String... reasons) {
        return Stream.of(reasons).filter(text -> !text.isEmpty()).findFirst().orElse("");
    }

    private static void warn(List<String> warnings, String subject, String reason) {
        if (!reason.isEmpty()) {
            warnings.add(subject + reason);
        }
    }

    /** The servers that have yet to finish a purge, and "off site" until an uploader has. */
    public static List<String> pendingPurge(Map<String, ArchiveStatus> servers, long revision) {
        var pending = new ArrayList<String>();
        servers.forEach(
                (name, own) -> {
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
