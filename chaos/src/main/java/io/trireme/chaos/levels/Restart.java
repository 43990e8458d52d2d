package io.trireme.chaos.levels;

import io.trireme.chaos.scenario.Fault;
import io.trireme.chaos.scenario.Loss;
import io.trireme.chaos.scenario.Scenario;
import io.trireme.chaos.scenario.ScenarioContext;
import io.trireme.chaos.targets.Action;

import java.io.IOException;
import java.util.List;

/** Level 0: acknowledged writes survive a crash. A user's cluster keeps its quorum meanwhile. */
final class Restart implements Scenario {
    @Override
    public String name() {
        return "restart";
    }

    @Override
    public int level() {
        return 0;
    }

    @Override
    public String description() {
        return "Kills a server and starts it again; in a throw-away cluster, all servers.";
    }

    @Override
    public List<Action> actions() {
        return Loss.PROCESS.actions();
    }

    @Override
    public void run(ScenarioContext context) throws IOException, InterruptedException {
        String[] all = context.target().servers().toArray(String[]::new);
        Fault fault =
                context.target().disposable()
                        ? context.inject(Loss.PROCESS, "kill every server", all)
                        : context.inject(Loss.PROCESS, "kill a server", context.randomServer());
        fault.heal();
        context.awaitWhole();
        fault.awaitRecovery();
    }
}
