package io.trireme.chaos.levels;

import io.trireme.chaos.scenario.Fault;
import io.trireme.chaos.scenario.Loss;
import io.trireme.chaos.scenario.Scenario;
import io.trireme.chaos.scenario.ScenarioContext;
import io.trireme.chaos.targets.Action;

import java.io.IOException;
import java.util.List;
import java.util.OptionalInt;

/** Level 0: acknowledged writes survive a crash. A user's cluster keeps its quorum meanwhile. */
final class Restart implements Scenario {
    @Override
    public String name() {
        return "restart";
    }

    @Override
    public OptionalInt level() {
        return OptionalInt.of(0);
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
        crashAndRecover(context, Loss.PROCESS);
    }

    static void crashAndRecover(ScenarioContext context, Loss loss)
            throws IOException, InterruptedException {
        String[] all = context.target().servers().toArray(String[]::new);
        Fault fault =
                context.target().disposable()
                        ? context.inject(loss, loss.verb() + " every server", all)
                        : context.inject(loss, loss.verb() + " a server", context.randomServer());
        fault.heal();
        context.awaitWhole();
        fault.awaitRecovery();
    }
}
