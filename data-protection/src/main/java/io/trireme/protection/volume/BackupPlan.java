package io.trireme.protection.volume;

import com.google.common.collect.Comparators;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** When claims are backed up, and which together; pure. */
final class BackupPlan {
    /** A new volume is empty for a while. */
    private static final Duration FIRST_DELAY = Duration.ofMinutes(5);

    private static final Duration RETRY_MAX = Duration.ofMinutes(15);

    /** A clock that jumps ahead ages all earlier copies at once. */
    private static final int COPIES_MIN = 3;

    private BackupPlan() {}

    /**
     * @param keyId of the present recovery key, which may soon be the only one that is kept
     */
    static boolean isDue(ClaimStatus claim, String keyId, Instant now) {
        if (claim.interval().isEmpty()
                || claim.data() != ClaimStatus.Data.PRESENT
                || claim.busy()) {
            return false;
        }
        Duration interval = claim.interval().get();
        Optional<VolumeTask> last = claim.task();
        if (last.isPresent() && last.get().kind() != VolumeTask.Kind.BACKUP) {
            // After a restore, the newest copy is of the data that was replaced.
            if (last.get().phase() == VolumeTask.Phase.DONE) {
                return true;
            }
        } else if (last.isPresent() && last.get().phase() == VolumeTask.Phase.FAILED) {
            return hasPassed(Comparators.min(interval, RETRY_MAX), last.get().changed(), now);
        }
        // A copy from the future was dated by a wrong clock, and must not stop the backups.
        return claim.copies().reversed().stream()
                .filter(copy -> !hasPassed(FIRST_DELAY, now, copy.time()))
                .findFirst()
                .map(copy ->
                        hasPassed(interval, copy.time(), now)
                                || !copy.repository().keyId().equals(keyId))
                .orElseGet(() -> hasPassed(FIRST_DELAY, claim.created(), now));
    }

    private static boolean hasPassed(Duration time, Instant since, Instant now) {
        return Duration.between(since, now).compareTo(time) >= 0;
    }

    /**
     * Returns a claim and all that pods use together with it, such as a database's data and its
     * log. Their copies fit each other only if they show the same instant.
     *
     * @param users the pods of its namespace
     */
    static List<ClaimStatus> group(
            ClaimStatus claim, List<ClaimStatus> all, List<ClaimUser> users) {
        var names = new HashSet<>(Set.of(claim.claim()));
        for (boolean grew = true; grew; ) {
            grew = false;
            for (ClaimUser user : users) {
                grew |= !Collections.disjoint(user.claims(), names) && names.addAll(user.claims());
            }
        }
        return all.stream()
                .filter(other ->
                        other.equals(claim)
                                || (other.namespace().equals(claim.namespace())
                                        && names.contains(other.claim())
                                        && other.node().equals(claim.node())
                                        && other.data() == ClaimStatus.Data.PRESENT
                                        && other.interval().isPresent()))
                .toList();
    }

    /**
     * Returns the copies of one volume that are not needed to restore any moment of the retention.
     * That counts back from the newest copy, so copies do not expire while no new ones are made.
     *
     * @param copies oldest first
     */
    static List<Copy> expired(List<Copy> copies, Duration retention, Instant now) {
        int older = 0;
        while (older + COPIES_MIN < copies.size()
                && hasPassed(
                        retention,
                        copies.get(older + 1).time(),
                        Comparators.min(now, copies.getLast().time()))) {
            older++;
        }
        return copies.subList(0, older);
    }
}
