package io.trireme.chaos.life.steps;

import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.plan.StepType;
import io.trireme.chaos.targets.Command;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/** An accident that happens to every command of the round's operations. */
record TypingAccident(Site site, StepType type, Kind kind) implements Step {
    /** The way in which a command is mistyped. */
    interface Kind {
        Command.Exit type(Terminal.Line line, StepContext context)
                throws IOException, InterruptedException;
    }

    /** Ends a command soon after its first output, and types it again. */
    static Command.Exit interrupt(Terminal.Line line, StepContext context)
            throws IOException, InterruptedException {
        try (Terminal.Running first = line.enter()) {
            first.awaitOutput();
            if (first.process().waitFor(Duration.ofMillis(context.planned().variant() / 4))) {
                return first.await();
            }
            context.begin();
            if (context.planned().choose(List.of(true, false))) {
                first.process().destroy();
            } else {
                first.process().destroyForcibly();
            }
            return better(first.await(), line.enter().await());
        }
    }

    /** Types a command in two terminals at once, or again after its end. */
    static Command.Exit repeat(Terminal.Line line, StepContext context)
            throws IOException, InterruptedException {
        try (Terminal.Running first = line.enter()) {
            context.begin();
            if (context.planned().choose(List.of(true, false))) {
                return better(first.await(), line.enter().await());
            }
            try (Terminal.Running second = line.enter()) {
                return better(first.await(), second.await());
            }
        }
    }

    private static Command.Exit better(Command.Exit first, Command.Exit second) {
        return first.code() == 0 ? first : second;
    }

    @Override
    public void prepare(StepContext context) {
        var commands = new AtomicInteger();
        site.slip()
                .set(
                        Optional.of(line -> {
                            commands.incrementAndGet();
                            try {
                                return kind.type(line, context);
                            } finally {
                                if (commands.decrementAndGet() == 0) {
                                    context.end();
                                }
                            }
                        }));
    }

    @Override
    public void run(StepContext context) throws InterruptedException {
        context.awaitOperations(Operations.TIMEOUT);
    }

    @Override
    public void settle(StepContext context) {
        site.slip().set(Optional.empty());
    }
}
