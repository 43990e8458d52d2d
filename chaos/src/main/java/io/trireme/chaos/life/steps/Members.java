package io.trireme.chaos.life.steps;

import io.trireme.chaos.targets.ClusterApi;
import io.trireme.chaos.targets.LocalMachine;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.util.Optional;

/** The manual's procedure that replaces a server, in parts that can be repeated after a failure. */
record Members(Site site, Terminal terminal) {
    /** Removes a member, unless the leader no longer has it. */
    void remove(LocalMachine machine) throws IOException, InterruptedException {
        site.suspects().add(machine);
        if (find(machine).isPresent()) {
            terminal.require("store member remove " + machine);
        }
    }

    /** Empties a server that is no member. It then waits to be added. */
    void reinstall(LocalMachine machine) throws IOException {
        try (var _ = machine.switchOff()) {
            machine.configure(
                    machine.configuration()
                            .put("cluster-id", site.cluster().clusterId())
                            .put("join", true));
            machine.erase();
        }
    }

    /** Makes a voter of a server that waits to be added, or is a learner. */
    void admit(LocalMachine machine) throws IOException, InterruptedException {
        site.api().get(machine, ClusterApi.STATUS);
        Optional<JsonNode> member = find(machine);
        if (member.isEmpty()) {
            terminal.require("store member add --voter " + machine);
        } else if (isLearner(member.get())) {
            terminal.require("store member promote " + machine);
        }
        site.api().requireReady(machine);
        machine.configure(machine.configuration().without("join"));
    }

    static boolean isJoining(LocalMachine machine) {
        return machine.configuration().has("join");
    }

    static boolean isLearner(JsonNode member) {
        return member.path("role").asString("").equals("learner");
    }

    Optional<JsonNode> find(LocalMachine machine) throws IOException, InterruptedException {
        return Optional.ofNullable(
                site.api()
                        .findMembers()
                        .orElseThrow(() -> new IOException("no server leads the store"))
                        .get(machine.name()));
    }
}
