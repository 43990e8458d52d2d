package io.trireme.operations.status;

import io.trireme.config.admin.RejectedException;

import tools.jackson.databind.JsonNode;

import java.util.List;

/**
 * A server's {@link StopAdvice} as {@code trireme upgrade check} prints it. Pure.
 *
 * @param problems why the server cannot be stopped without an outage, or why that is unknown
 * @param notes what an operator should know besides
 */
public record UpgradeCheck(String server, List<String> problems, List<String> notes) {
    /** The oldest release beside which this build runs. */
    public static final String OLDEST_PEER = "0.4.0";

    /** Whether a release precedes {@link #OLDEST_PEER}. */
    public static boolean isTooOld(String release) {
        return release.matches("0\\.[0-3]\\..*");
    }

    public boolean safe() {
        return problems.isEmpty();
    }

    /**
     * @throws RejectedException if the cluster has no such member
     */
    public static UpgradeCheck of(String server, ClusterStatus status) {
        List<String> tooOld = tooOld(status);
        if (!tooOld.isEmpty()) {
            return new UpgradeCheck(server, tooOld, List.of());
        }
        if (!status.reportsQuorum()) {
            return new UpgradeCheck(server, List.of(StatusSummary.of(status).summary()), List.of());
        }
        JsonNode member = status.member(server);
        if (member.isMissingNode()) {
            throw new RejectedException(
                    server
                            + " is not a member; the members are "
                            + status.cluster().path("servers").findValuesAsString("name"));
        }
        if (!member.path("safeToStop").asBoolean()) {
            return new UpgradeCheck(
                    server, List.of(member.path("stopReason").asString()), List.of());
        }
        String note = server + " is the Raft leader; a graceful stop transfers leadership first";
        boolean leads = member.path("role").asString().equals("leader");
        return new UpgradeCheck(server, List.of(), leads ? List.of(note) : List.of());
    }

    /** A sentence for each server that this build cannot run beside. */
    public static List<String> tooOld(ClusterStatus status) {
        // A server that reports no version at all serves no document either.
        List<String> lackVersion = status.olderThan(1);
        return status.servers().stream()
                .map(ServerStatus::name)
                .filter(name ->
                        lackVersion.contains(name)
                                || isTooOld(status.member(name).path("release").asString("")))
                .map(name ->
                        "%1$s runs a release before %2$s, and a rolling upgrade starts from %2$s. Upgrade the cluster to %2$s first, with the command of that release."
                                .formatted(name, OLDEST_PEER))
                .toList();
    }
}
