package io.trireme.store.ratis.membership;

import static java.util.Comparator.naturalOrder;

import io.trireme.store.ClusterVersion;
import io.trireme.store.ratis.transport.MemberVersion;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Predicate;

/**
 * The decision to raise the cluster version; pure.
 *
 * @param members the reports of all members by name, learners included
 */
public record VersionPlan(SortedMap<String, MemberVersion> members) {
    /** Short, so that a new cluster has its version before it has clients. */
    public static final Duration PAUSE_MIN = Duration.ofMillis(100);

    /** A cluster may run mixed builds for days, and each check calls every member. */
    private static final Duration PAUSE_MAX = Duration.ofSeconds(5);

    /**
     * The pause before a member's next check, a hundredth of its uptime; empty if its build has
     * nothing left to raise.
     */
    public static Optional<Duration> findPause(ClusterVersion cluster, Duration uptime) {
        long millis =
                Math.clamp(uptime.toMillis() / 100, PAUSE_MIN.toMillis(), PAUSE_MAX.toMillis());
        return cluster.isAtLeast(ClusterVersion.CURRENT)
                ? Optional.empty()
                : Optional.of(Duration.ofMillis(millis));
    }

    /** The highest version that every member supports. */
    public ClusterVersion target() {
        return members.values().stream()
                .map(MemberVersion::newest)
                .min(naturalOrder())
                .orElseThrow();
    }

    /** Whether to raise it without an operator. */
    public boolean isDue(ClusterVersion cluster) {
        return !cluster.isAtLeast(target())
                && onTrial().isEmpty()
                && (isNew() || members.values().stream().allMatch(MemberVersion::settled));
    }

    /** Whether the cluster was never upgraded, so that it has no build to roll back to. */
    public boolean isNew() {
        return members.values().stream().allMatch(MemberVersion::founder);
    }

    /**
     * Whether a majority of the voters is known to support a version. Members that did not respond
     * may be missing from the reports.
     */
    public boolean hasQuorumFor(ClusterVersion version, List<String> voters) {
        List<String> able = names(member -> member.newest().isAtLeast(version));
        return 2 * voters.stream().filter(able::contains).count() > voters.size();
    }

    /** The members that do not support a version. */
    public List<String> olderThan(ClusterVersion version) {
        return names(member -> !member.newest().isAtLeast(version));
    }

    /** The members that may return to an older build, which could not open a newer version. */
    public List<String> onTrial() {
        return names(MemberVersion::trial);
    }

    private List<String> names(Predicate<MemberVersion> condition) {
        return members.entrySet().stream()
                .filter(member -> condition.test(member.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }
}
