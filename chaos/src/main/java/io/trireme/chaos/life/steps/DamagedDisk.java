package io.trireme.chaos.life.steps;

import io.trireme.chaos.disk.FileDamage;
import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.plan.StepType;
import io.trireme.chaos.life.plan.StepTypes;
import io.trireme.chaos.targets.Directories;
import io.trireme.chaos.targets.LocalMachine;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Damage to one file of a server's store. */
record DamagedDisk(Site site) implements Step {

    @Override
    public StepType type() {
        return StepTypes.DISK_DAMAGED;
    }

    @Override
    public void prepare(StepContext context) throws IOException, InterruptedException {
        site.safePoint().advance(site, context);
    }

    @Override
    public void run(StepContext context) throws IOException, InterruptedException {
        LocalMachine machine = site.target(context);
        String pattern =
                context.planned()
                        .choose(
                                List.of(
                                        "log_inprogress.*",
                                        "MANIFEST.*",
                                        "log_inprogress.*|.*[.]sst"));
        site.suspects().add(machine);
        try (var _ = machine.switchOff()) {
            // Another step may have emptied the disk.
            if (!Retries.attempt(
                    context,
                    Duration.ZERO,
                    () ->
                            machine.withFiles(() -> {
                                Path file =
                                        FileDamage.youngest(
                                                machine.data(), name -> name.matches(pattern));
                                FileDamage.flipBit(file);
                                Directories.sync(file);
                                context.log(
                                        "changed a bit of "
                                                + site.cluster().directory().relativize(file));
                            }))) {
                return;
            }
        }
        context.begin();
        context.hold();
    }
}
