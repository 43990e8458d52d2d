package io.trireme.chaos.life.steps;

import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.plan.StepType;
import io.trireme.chaos.life.plan.StepTypes;
import io.trireme.chaos.targets.LocalMachine;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A server's move to another address. Its Raft and etcd ports move, and its API stays where the
 * balancer expects it.
 */
record NewAddress(Site site) implements Step {

    @Override
    public StepType type() {
        return StepTypes.NEW_ADDRESS;
    }

    @Override
    public Optional<String> needs() {
        return site.cluster().isolationNeeds();
    }

    @Override
    public void run(StepContext context) throws IOException, InterruptedException {
        LocalMachine machine = site.target(context);
        String host =
                context.planned()
                        .choose(
                                IntStream.range(2, 10)
                                        .mapToObj(last -> "127.0.0." + last)
                                        .filter(one -> !one.equals(machine.peer().getHost()))
                                        .toList());
        Terminal terminal = site.stepTerminal(context);
        if (context.planned().choose(List.of(true, false, false))) {
            try (var _ = machine.stopServer()) {
                move(terminal, machine, host);
            }
        } else {
            move(terminal, machine, host);
            machine.stopServer().close();
        }
        Retries.attempt(context, Duration.ofSeconds(30), () -> site.api().requireReady(machine));
    }

    private void move(Terminal terminal, LocalMachine machine, String host)
            throws IOException, InterruptedException {
        String words = "set-address " + host;
        if (!Retries.attempt(
                terminal.context(),
                Duration.ofMinutes(1),
                () -> Terminal.requireSuccess(terminal.typeOn(machine, words)))) {
            Terminal later = site.terminal(terminal.context());
            site.repeats()
                    .add(() -> {
                        Retries.require(
                                () -> Terminal.requireSuccess(later.typeOn(machine, words)));
                        site.cluster().follow(machine);
                        machine.stopServer().close();
                    });
        }
        site.cluster().follow(machine);
    }
}
