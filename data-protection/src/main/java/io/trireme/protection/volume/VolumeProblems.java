package io.trireme.protection.volume;

import com.google.common.collect.HashMultiset;

import io.trireme.config.report.Problem;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The status' problems about volumes; pure. No message holds a figure that changes by itself. */
final class VolumeProblems {
    /** The ids, each of which has a sample in the metric. */
    static final List<String> IDS =
            List.of(
                    "volume-lost",
                    "volume-without-copy",
                    "volume-copy-late",
                    "volume-copy-damaged",
                    "volume-over-size");

    private static final int PER_ID_MAX = 5;

    /** A node reports a new or moved volume well within this time. */
    private static final Duration SETTLING = Duration.ofSeconds(30);

    /** The time that a backup may take, beyond its interval. */
    private static final Duration SLACK = Duration.ofHours(1);

    private VolumeProblems() {}

    /**
     * @param listingFailure why the copies are unknown
     */
    static List<Problem> find(
            List<ClaimStatus> claims,
            List<VolumeState.Check> damage,
            boolean hasBucket,
            Optional<String> listingFailure,
            Instant now) {
        var problems = new ArrayList<Problem>();
        for (ClaimStatus claim : claims) {
            findLost(claim, listingFailure.isEmpty(), now).ifPresent(problems::add);
            findOverSize(claim).ifPresent(problems::add);
            if (hasBucket && listingFailure.isEmpty()) {
                findLate(claim, now).ifPresent(problems::add);
            }
            damage.stream()
                    .filter(one -> one.repository().volume().equals(claim.volume()))
                    .map(one ->
                            Problem.warning(
                                    "volume-copy-damaged",
                                    "the copies of claim %s in %s failed their check: %s"
                                            .formatted(
                                                    claim.key(),
                                                    one.repository().path(),
                                                    one.failure()),
                                    ""))
                    .forEach(problems::add);
        }
        long wanting = claims.stream().filter(claim -> claim.interval().isPresent()).count();
        if (wanting > 0 && (!hasBucket || listingFailure.isPresent())) {
            problems.add(
                    Problem.warning(
                            "volume-without-copy",
                            "%d local %s not backed up: %s"
                                    .formatted(
                                            wanting,
                                            wanting == 1 ? "volume is" : "volumes are",
                                            listingFailure.orElse("archive-url is not set")),
                            hasBucket ? "" : "trireme config set archive-url=URL"));
        }
        var counts = HashMultiset.<String>create();
        problems.removeIf(problem -> counts.add(problem.id(), 1) >= PER_ID_MAX);
        return problems;
    }

    /** Whether there is neither the data nor a copy, as far as the cluster knows. */
    static boolean isBeyondRepair(ClaimStatus claim, Instant now) {
        return claim.copies().isEmpty()
                && claim.alsoOn().isEmpty()
                && claim.data() != ClaimStatus.Data.NODE_NOT_READY
                && findLost(claim, true, now).isPresent();
    }

    private static Optional<Problem> findLost(ClaimStatus claim, boolean listed, Instant now) {
        Instant changed =
                claim.task()
                        .filter(task -> task.kind() != VolumeTask.Kind.BACKUP)
                        .map(VolumeTask::changed)
                        .orElse(claim.created());
        String cause =
                switch (claim.data()) {
                    case PRESENT, UNKNOWN -> "";
                    case MISSING -> changed.plus(SETTLING).isBefore(now) ? "lacks its data" : "";
                    case NODE_NOT_READY -> "is not ready";
                    case NODE_DELETED -> "was deleted";
                };
        if (cause.isEmpty() || claim.filling()) {
            return Optional.empty();
        }
        if (!claim.alsoOn().isEmpty() && claim.data() != ClaimStatus.Data.NODE_NOT_READY) {
            String other = claim.alsoOn().getFirst();
            return Optional.of(
                    Problem.warning(
                            "volume-lost",
                            "claim %s is on node %s, which %s. Node %s has data of it, which may be newer than any copy"
                                    .formatted(claim.key(), claim.node(), cause, other),
                            "trireme volume move " + claim.arguments() + " --to " + other));
        }
        Optional<Copy> copy = claim.findNewest();
        return Optional.of(
                Problem.warning(
                        "volume-lost",
                        "claim %s is on node %s, which %s%s"
                                .formatted(
                                        claim.key(),
                                        claim.node(),
                                        cause,
                                        copy.map(one ->
                                                        ". If the data is lost for good, its copy of %s can replace it"
                                                                .formatted(seconds(one.time())))
                                                .orElse(listed ? ", and it has no copy" : "")),
                        copy.map(_ -> "trireme volume restore " + claim.arguments() + " --lost")
                                .orElse("")));
    }

    private static Optional<Problem> findLate(ClaimStatus claim, Instant now) {
        if (claim.interval().isEmpty()) {
            return Optional.empty();
        }
        Optional<String> failure =
                claim.task()
                        .filter(task ->
                                task.kind() == VolumeTask.Kind.BACKUP
                                        && task.phase() == VolumeTask.Phase.FAILED)
                        .map(task -> "; its last backup failed: " + task.outcome());
        Instant due =
                claim.findNewest()
                        .map(copy -> copy.time().plus(claim.interval().get()))
                        .orElse(claim.created());
        if (failure.isEmpty() && due.plus(SLACK).isAfter(now)) {
            return Optional.empty();
        }
        String command = "trireme volume backup " + claim.arguments();
        return Optional.of(
                claim.findNewest()
                        .map(copy ->
                                Problem.warning(
                                        "volume-copy-late",
                                        "the newest copy of claim %s is from %s%s"
                                                .formatted(
                                                        claim.key(),
                                                        seconds(copy.time()),
                                                        failure.orElse("")),
                                        command))
                        .orElseGet(() ->
                                Problem.warning(
                                        "volume-without-copy",
                                        "claim "
                                                + claim.key()
                                                + " has no copy"
                                                + failure.orElse(""),
                                        command)));
    }

    static Optional<Problem> findOverSize(ClaimStatus claim) {
        return claim.usedBytes()
                .filter(used -> used > claim.sizeBytes())
                .map(_ ->
                        Problem.warning(
                                "volume-over-size",
                                "claim %s holds more than its size, and may fill node %s"
                                        .formatted(claim.key(), claim.node()),
                                "trireme volume list " + claim.arguments()));
    }

    private static Instant seconds(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS);
    }
}
