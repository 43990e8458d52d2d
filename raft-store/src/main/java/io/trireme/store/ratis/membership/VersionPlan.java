package io.trireme.store.ratis.membership;

import static java.util.Comparator.naturalOrder;

import io.trireme.store.ClusterVersion;
import io.trireme.store.ratis.transport.MemberVersion;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * The decision to raise the cluster version; pure.
 *
 * @param members the reports of all members by name, learners included
 */
public record VersionPlan(SortedMap<String, MemberVersion> members) {
    /** The highest version that every member supports. */
    public ClusterVersion target() {
        return members.values().stream()
                .map(MemberVersion::newest)
                .min(naturalOrder())
                .orElseThrow();
    }

    /** Whether to raise it without an operator. A new cluster has no build to roll back to. */
    public boolean isDue() {
        return members.values().stream().allMatch(MemberVersion::founder)
                || members.values().stream().allMatch(MemberVersion::settled);
    }

    /** The members that do not support a version. */
    public List<String> olderThan(ClusterVersion version) {
        return members.entrySet().stream()
                .filter(member -> !member.getValue().newest().isAtLeast(version))
                .map(Map.Entry::getKey)
                .toList();
    }
}
