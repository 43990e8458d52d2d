package io.trireme.chaos.levels;

import io.trireme.chaos.scenario.Scenario;
import io.trireme.chaos.scenario.ScenarioContext;
import io.trireme.chaos.targets.Action;
import io.trireme.chaos.targets.ClusterApi;
import io.trireme.chaos.targets.NotRunException;
import io.trireme.chaos.targets.Role;
import io.trireme.chaos.targets.Target;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;

/**
 * Level 6: the documented upgrade, one server at a time. The report says if the version changed.
 */
final class RollingUpgrade implements Scenario {

    @Override
    public String name() {
        return Scenarios.UPGRADE;
    }

    @Override
    public OptionalInt level() {
        return OptionalInt.of(6);
    }

    @Override
    public String description() {
        return "Upgrades or restarts one server at a time, then finishes the upgrade.";
    }

    @Override
    public List<Action> actions() {
        return List.of(Action.UPGRADE, Action.FINISH_UPGRADE, Action.START);
    }

    @Override
    public Optional<String> needs(Target target) {
        return Scenario.threeServers(target);
    }

    @Override
    public void run(ScenarioContext context) throws IOException, InterruptedException {
        Target target = context.target();
        int before = clusterVersion(context, target.servers().getFirst());
        int supported = Integer.MAX_VALUE;
        var pids = new TreeMap<String, Long>();
        for (String server : target.servers()) {
            pids.put(server, status(context, server).required("pid").asLong());
        }
        Optional<Runnable> all = target.findUpgrade();
        if (all.isPresent()) {
            context.maintain("upgrade all servers", target.servers().getFirst(), all.get()::run);
            context.note(
                    "one command restarted all servers, so the outages of the controllers and the scheduler include the restart of the server that the probes call");
        }
        for (String server : target.servers()) {
            if (all.isEmpty()) {
                context.maintain("restart for an upgrade", server, () -> upgrade(context, server));
            }
            JsonNode status = status(context, server);
            if (status.required("pid").asLong() == pids.get(server)) {
                throw new NotRunException(
                        "the upgrade had no visible effect: " + server + " was not restarted");
            }
            supported = Math.min(supported, status.required("version").asInt());
        }
        int after = supported;
        String leader = context.leader(Role.STORE);
        context.maintain(
                "finish the upgrade", leader, () -> target.perform(Action.FINISH_UPGRADE, leader));
        for (String server : target.servers()) {
            context.await(
                    "cluster version " + after,
                    () ->
                            Optional.of(clusterVersion(context, server))
                                    .filter(version -> version != after)
                                    .map(version -> server + " has " + version));
        }
        context.note(
                after == before
                        ? "the cluster version stayed at "
                                + after
                                + ": this tested the procedure, not a change of version"
                        : "the cluster version rose from " + before + " to " + after);
    }

    /** A command that fails may leave the server stopped. */
    private static void upgrade(ScenarioContext context, String server) {
        try {
            context.target().perform(Action.UPGRADE, server);
        } catch (NotRunException e) {
            context.onExit("start " + server, () -> context.target().perform(Action.START, server));
            throw e;
        }
    }

    private static int clusterVersion(ScenarioContext context, String server)
            throws InterruptedException {
        return status(context, server).required("clusterVersion").asInt();
    }

    private static JsonNode status(ScenarioContext context, String server)
            throws InterruptedException {
        return ClusterApi.read(context.cluster().of(server), ClusterApi.STATUS);
    }
}
