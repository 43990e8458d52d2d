package io.trireme.chaos.life.steps;

import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.check.Observation.PossibleLoss;
import io.trireme.chaos.life.check.Observation.Reverted;
import io.trireme.chaos.life.plan.StepType;
import io.trireme.chaos.life.plan.StepTypes;
import io.trireme.chaos.targets.Directories;
import io.trireme.chaos.targets.LocalMachine;
import io.trireme.chaos.targets.Undo;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Servers whose disks go back to snapshots from before the round. A reverted majority starts first,
 * and works for a while without the others.
 */
final class Revert implements Step {
    private final Site site;
    private volatile Duration taken = Duration.ZERO;

    Revert(Site site) {
        this.site = site;
    }

    @Override
    public StepType type() {
        return StepTypes.REVERT;
    }

    @Override
    public void prepare(StepContext context) throws IOException, InterruptedException {
        site.safePoint().advance(site, context);
        taken = context.now();
        for (LocalMachine machine : site.targets(context)) {
            machine.snapshot(snapshot(machine));
        }
        // If all servers go back, only a bucket with later changes can reveal the loss.
        site.safePoint().advance(site, context);
    }

    @Override
    public void run(StepContext context) throws IOException, InterruptedException {
        List<LocalMachine> reverted = site.targets(context);
        List<LocalMachine> others = site.cluster().serversExcept(reverted);
        boolean majority = reverted.size() > others.size();
        site.suspects().addAll(majority ? site.cluster().servers() : reverted);
        try (var _ = Undo.all(majority ? others : List.of(), LocalMachine::switchOff)) {
            try (var _ = Undo.all(reverted, LocalMachine::switchOff)) {
                context.begin();
                if (majority || hitsSurvivor(context)) {
                    context.observe(new PossibleLoss(type().name(), taken, context.now()));
                }
                for (LocalMachine machine : reverted) {
                    machine.withFiles(() -> {
                        machine.erase();
                        Directories.copy(snapshot(machine), machine.directory());
                    });
                    Directories.delete(snapshot(machine));
                    context.observe(new Reverted(machine.name(), context.now()));
                }
            }
            site.awaitStart(context, reverted);
            if (majority) {
                Thread.sleep(context.planned().length().multipliedBy(2));
            }
        }
    }

    /** A recovery makes one server's history that of the cluster. */
    private static boolean hitsSurvivor(StepContext context) {
        return context.round()
                .find(StepTypes.RECOVER)
                .filter(recover -> context.planned().targets().containsAll(recover.targets()))
                .isPresent();
    }

    private Path snapshot(LocalMachine machine) {
        return site.cluster().file("snapshot-of-" + machine);
    }
}
