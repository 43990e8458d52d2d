package io.trireme.chaos.levels;

import io.trireme.chaos.scenario.Fault;
import io.trireme.chaos.scenario.Loss;
import io.trireme.chaos.scenario.Scenario;
import io.trireme.chaos.scenario.ScenarioContext;
import io.trireme.chaos.targets.Action;
import io.trireme.chaos.targets.Target;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Level 3: every client of the kubeconfig's address moves on when its API server is lost. */
record ApiServerLoss(Loss loss) implements Scenario {
    @Override
    public String name() {
        return "api-" + loss.verb();
    }

    @Override
    public OptionalInt level() {
        return OptionalInt.of(3);
    }

    @Override
    public String description() {
        return (loss == Loss.SILENCE ? "Silences" : "Kills")
                + " the server that a client reaches through the balancer or virtual IP.";
    }

    @Override
    public List<Action> actions() {
        return loss.actions();
    }

    @Override
    public Optional<String> needs(Target target) {
        var endpoints = target.endpoints();
        return Scenario.threeServers(target)
                .or(() ->
                        Optional.of("a kubeconfig that names a balancer or virtual IP")
                                .filter(_ ->
                                        endpoints.servers().containsValue(endpoints.balancer())));
    }

    @Override
    public void run(ScenarioContext context) throws InterruptedException {
        String description = loss.verb() + " a client's API server";
        Fault fault = context.inject(loss, description, context.randomBalancedServer());
        context.pause();
        fault.forEveryClient().awaitRecovery();
        context.note("the outages of writes and reads are those of the balancer's slowest client");
    }
}
