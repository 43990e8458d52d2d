package io.trireme.chaos.life.steps;

import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.plan.StepType;
import io.trireme.chaos.life.plan.StepTypes;
import io.trireme.chaos.targets.Command;
import io.trireme.chaos.targets.LocalMachine;
import io.trireme.chaos.targets.Undo;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The loss of all servers but one, and a recovery on the survivor. The others are added again after
 * the round.
 */
record Recover(Site site) implements Step {
    private static final Duration TIMEOUT = Duration.ofSeconds(75);

    @Override
    public StepType type() {
        return StepTypes.RECOVER;
    }

    @Override
    public void prepare(StepContext context) throws IOException, InterruptedException {
        site.safePoint().advance(site, context);
    }

    @Override
    public void run(StepContext context) throws IOException, InterruptedException {
        recover(site.stepTerminal(context), site.target(context));
    }

    /**
     * Returns false if the survivor's data is unusable. The other servers then start again, which
     * loses nothing.
     */
    boolean recover(Terminal terminal, LocalMachine survivor)
            throws IOException, InterruptedException {
        List<LocalMachine> lost = site.cluster().serversExcept(List.of(survivor));
        try (var _ = Undo.all(lost, LocalMachine::switchOff);
                var _ = survivor.stopServer()) {
            var last = new AtomicReference<Command.Exit>();
            Retries.Check command =
                    () -> {
                        last.set(terminal.typeOn(survivor, "recover --yes"));
                        Retries.expect(
                                Set.of(0, 70).contains(last.get().code()), last.get().describe());
                    };
            if (!Retries.attempt(terminal.context(), TIMEOUT, command) || last.get().code() != 0) {
                Retries.expect(
                        site.suspects().contains(survivor),
                        "the recovery failed, although no step harmed the data of " + survivor);
                return false;
            }
            site.safePoint().abandonLaterWrites(terminal.context(), last.get());
            site.cluster().follow(survivor);
            for (LocalMachine machine : lost) {
                Retries.require(() -> new Members(site, terminal).reinstall(machine));
            }
        }
        // Without its peers' addresses, the survivor could not repair the loss of its disk.
        site.deferred()
                .add(() ->
                        survivor.configure(
                                site.cluster().withAllMembers(survivor.configuration())));
        Retries.attempt(
                terminal.context(),
                Duration.ofSeconds(30),
                () -> site.api().requireReady(survivor));
        return true;
    }
}
