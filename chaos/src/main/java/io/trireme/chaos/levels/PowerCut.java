package io.trireme.chaos.levels;

import io.trireme.chaos.scenario.Loss;
import io.trireme.chaos.scenario.Scenario;
import io.trireme.chaos.scenario.ScenarioContext;
import io.trireme.chaos.targets.Action;

import java.io.IOException;
import java.util.List;
import java.util.OptionalInt;

/** Acknowledged writes survive the loss of unsynced data, and the servers need no operator. */
final class PowerCut implements Scenario {
    @Override
    public String name() {
        return "power-cut";
    }

    @Override
    public OptionalInt level() {
        return OptionalInt.empty();
    }

    @Override
    public String description() {
        return "Cuts and restores the power of a server; in a throw-away cluster, of all servers.";
    }

    @Override
    public List<Action> actions() {
        return Loss.POWER.actions();
    }

    @Override
    public void run(ScenarioContext context) throws IOException, InterruptedException {
        Restart.crashAndRecover(context, Loss.POWER);
    }
}
