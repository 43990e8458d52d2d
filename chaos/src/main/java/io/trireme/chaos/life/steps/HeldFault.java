package io.trireme.chaos.life.steps;

import io.trireme.chaos.disk.DiskCondition;
import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.plan.StepType;
import io.trireme.chaos.life.plan.StepTypes;
import io.trireme.chaos.targets.LocalMachine;
import io.trireme.chaos.targets.Undo;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** A fault that is caused, lasts for its planned length, and is undone. */
record HeldFault(StepType type, Undo.Change<StepContext> cause) implements Step {
    /** A time zone in the hardware clock, a drift that is corrected at once, and a wrong date. */
    private static final List<Duration> CLOCK_STEPS =
            List.of(
                    Duration.ofHours(2),
                    Duration.ofSeconds(-90),
                    Duration.ofMinutes(5),
                    Duration.ofDays(8));

    static List<Step> all(Site site) {
        return List.of(
                new HeldFault(
                        StepTypes.KILL,
                        context ->
                                Undo.all(
                                        site.targets(context),
                                        machine -> machine.server().stop("KILL"))),
                new HeldFault(StepTypes.PARTITION, context -> partition(site, context)),
                new HeldFault(StepTypes.DISK_SLOW, context -> site.target(context).slowDisk()),
                new HeldFault(StepTypes.DISK_FULL, context -> site.target(context).fillDisk()),
                new HeldFault(
                        StepTypes.POWER_CUT,
                        context -> cutPower(site.targets(context), context.planned().variant())),
                new HeldFault(
                        StepTypes.BUCKET_DOWN, _ -> failBucket(site, DiskCondition.UNREACHABLE)),
                new HeldFault(StepTypes.BUCKET_FULL, _ -> failBucket(site, DiskCondition.FULL)),
                new HeldFault(
                        StepTypes.CLOCK_STEP,
                        context ->
                                Undo.all(
                                        site.targets(context),
                                        machine ->
                                                machine.stepClock(
                                                        context.planned().choose(CLOCK_STEPS)))));
    }

    @Override
    public void run(StepContext context) throws IOException, InterruptedException {
        try (var _ = cause.apply(context)) {
            context.begin();
            context.hold();
        }
    }

    /** Cuts a server off from all others, or from only one. */
    private static Undo partition(Site site, StepContext context) {
        List<LocalMachine> others = site.cluster().serversExcept(site.targets(context));
        return site.cluster()
                .partition(
                        site.target(context),
                        context.planned().choose(List.of(others, others, others.subList(0, 1))));
    }

    private static Undo cutPower(List<LocalMachine> machines, long seed) throws IOException {
        // They all stop before any of them sees a connection close.
        machines.forEach(machine -> machine.server().signal("STOP"));
        Undo off = Undo.all(machines, LocalMachine::switchOff);
        for (LocalMachine machine : machines) {
            machine.loseUnsyncedWrites(seed + machines.indexOf(machine));
        }
        return off;
    }

    private static Undo failBucket(Site site, DiskCondition condition) {
        site.cluster().bucket().set(condition);
        return () -> site.cluster().bucket().set(DiskCondition.WORKING);
    }
}
