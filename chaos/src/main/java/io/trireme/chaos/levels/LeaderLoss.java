package io.trireme.chaos.levels;

import io.trireme.chaos.report.CheckResult;
import io.trireme.chaos.scenario.Fault;
import io.trireme.chaos.scenario.Loss;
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
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;

/** Levels 2 and 4: another server takes over from the lost leader of a role, in a later term. */
record LeaderLoss(Role role, Loss loss) implements Scenario {
    @Override
    public String name() {
        return roleName() + "-" + loss.verb();
    }

    private String roleName() {
        return role.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public OptionalInt level() {
        return OptionalInt.of(role == Role.STORE ? 2 : 4);
    }

    @Override
    public String description() {
        return (loss == Loss.SILENCE ? "Silences" : "Kills")
                + " the server that leads the "
                + roleName()
                + ".";
    }

    @Override
    public List<Action> actions() {
        return loss.actions();
    }

    @Override
    public Optional<String> needs(Target target) {
        return Scenario.threeServers(target);
    }

    @Override
    public void run(ScenarioContext context) throws IOException, InterruptedException {
        long before = term(context);
        Fault fault =
                context.injectOnLeader(
                        loss, loss.verb() + " the leader of the " + roleName(), role);
        context.pause();
        fault.awaitRecovery();
        String successor = context.leader(role);
        long after = term(context);
        fault.heal();
        context.check(takeover(fault.server(), successor, before, after));
    }

    /**
     * @throws NotRunException if the victim leads again, as after a restart by its supervisor
     */
    CheckResult takeover(String victim, String successor, long before, long after) {
        String unit = role == Role.STORE ? "Raft term" : "fencing token";
        if (after > before && successor.equals(victim)) {
            throw new NotRunException(
                    "no takeover was seen: %s came back and leads the %s again"
                            .formatted(victim, role.label()));
        }
        return new CheckResult(
                "takeover",
                "%s took over from %s; the %s went from %d to %d"
                        .formatted(successor, victim, unit, before, after),
                after > before ? List.of() : List.of("the " + unit + " did not grow"));
    }

    /** The Raft term of the store, or the fencing token of a Lease. */
    private long term(ScenarioContext context) throws InterruptedException {
        JsonNode leaders = ClusterApi.read(context.api(), ClusterApi.LEADERS);
        if (role == Role.STORE) {
            return leaders.requiredAt("/store/term").asLong();
        }
        return leaders.required("roles")
                .valueStream()
                .filter(one -> one.path("role").asString("").equals(role.key()))
                .mapToLong(one -> one.path("token").asLong(0))
                .findFirst()
                .orElse(0);
    }
}
