package io.trireme.operations.status;

import io.trireme.config.admin.RejectedException;

import java.util.List;

/**
 * A server's {@link StopAdvice} as {@code trireme upgrade check} prints it. Pure.
 *
 * @param problems why the server cannot be stopped without an outage, or why that is unknown
 * @param notes what an operator should know besides
 */
public record UpgradeCheck(String server, List<String> problems, List<String> notes) {
    public boolean safe() {
        return problems.isEmpty();
    }

    /**
     * @throws RejectedException if the cluster has no such member
     */
    public static UpgradeCheck of(String server, ClusterStatus status) {
        var facts = status.availability().facts().filter(one -> one.quorum().available());
        if (facts.isEmpty()) {
            return new UpgradeCheck(server, List.of(StatusSummary.of(status).summary()), List.of());
        }
        var member = facts.get().find(server);
        if (member.isEmpty()) {
            throw new RejectedException(
                    server
                            + " is not a member; the members are "
                            + facts.get().servers().stream()
                                    .map(ClusterFacts.Server::name)
                                    .toList());
        }
        if (!member.get().safeToStop()) {
            return new UpgradeCheck(server, List.of(member.get().stopReason()), List.of());
        }
        return new UpgradeCheck(
                server,
                List.of(),
                member.get().role().equals("leader")
                        ? List.of(
                                server
                                        + " is the Raft leader; a graceful stop transfers leadership first")
                        : List.of());
    }
}
