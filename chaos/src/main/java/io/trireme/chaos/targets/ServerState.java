package io.trireme.chaos.targets;

import tools.jackson.databind.JsonNode;

import java.util.EnumMap;
import java.util.Map;

/**
 * One server's response to {@code /trireme/v1/status}.
 *
 * @param reason why it is not ready
 * @param loading whether its informers are still loading, so that it could not take over
 * @param lag the committed entries that it has not applied
 * @param leaders without the roles that have no leader, or one whose Lease has expired
 */
public record ServerState(
        String name,
        long pid,
        boolean ready,
        String reason,
        boolean loading,
        long lag,
        Map<Role, String> leaders) {
    public ServerState {
        leaders = Map.copyOf(leaders);
    }

    static ServerState parse(JsonNode status) {
        var leaders = new EnumMap<Role, String>(Role.class);
        for (Role role : Role.values()) {
            JsonNode lease = status.path("leases").path(role.key());
            String leader =
                    (role == Role.STORE ? status.at("/raft/leader") : lease.path("holder"))
                            .asString("");
            if (!leader.isEmpty() && !lease.path("lapsed").asBoolean(false)) {
                leaders.put(role, leader);
            }
        }
        return new ServerState(
                status.required("name").asString(),
                status.required("pid").asLong(),
                status.required("ready").asBoolean(),
                status.path("reason").asString(""),
                status.at("/health/loading").asBoolean(false),
                status.requiredAt("/raft/lag").asLong(),
                leaders);
    }
}
