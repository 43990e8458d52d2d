package io.trireme.chaos.levels;

import io.trireme.chaos.scenario.Fault;
import io.trireme.chaos.scenario.Loss;
import io.trireme.chaos.scenario.Scenario;
import io.trireme.chaos.scenario.ScenarioContext;
import io.trireme.chaos.scenario.ScenarioFailure;
import io.trireme.chaos.targets.Action;
import io.trireme.chaos.targets.Role;
import io.trireme.chaos.targets.Target;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** The Raft leader half fails: another server takes over, and the balancer's clients move on. */
record GreyFailure(String name, Loss loss, String description) implements Scenario {
    /** Longer than a server's probation, so that one that returns too early is seen. */
    private static final Duration HOLD = Duration.ofSeconds(8);

    @Override
    public OptionalInt level() {
        return OptionalInt.empty();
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
        Fault fault = context.injectOnLeader(loss, loss.verb() + " the Raft leader", Role.STORE);
        String victim = fault.server();
        context.await(
                "another Raft leader",
                () ->
                        context.leader(Role.STORE).equals(victim)
                                ? Optional.of(victim + " still leads")
                                : Optional.empty());
        Thread.sleep(HOLD);
        // A kubeconfig that names the victim itself gives its clients nowhere to go.
        var endpoints = context.target().endpoints();
        if (!endpoints.servers().containsValue(endpoints.balancer())) {
            context.awaitEveryClient();
        }
        fault.awaitRecovery();
        String successor = context.leader(Role.STORE);
        if (successor.equals(victim)) {
            throw new ScenarioFailure(victim + " became the Raft leader again during its fault");
        }
        context.note(successor + " took over from " + victim);
        fault.heal();
    }
}
